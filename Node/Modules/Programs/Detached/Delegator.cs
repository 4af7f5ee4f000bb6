using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// A caller that passes rights on to a detached program (one that the cluster keeps running). The program runs with the account of its
/// owner, so the policy limits it anyway. Any further restriction of the caller's session must be stored in the program's grants.
/// </summary>
/// <param name="Rights">The rights of the caller's session.</param>
/// <param name="Services">If the caller is itself a program, the services that it was granted; null for a client.</param>
internal sealed record Delegator(SessionRights Rights, IReadOnlyList<string>? Services = null)
{
    private SessionGrant Part { get; } = Rights.PartTexts.Count > 0 ? SessionGrant.Parse(Rights.PartTexts) : SessionGrant.All;

    /// <summary>
    /// Whether the caller's account is an operator (it may change the cluster's members), even if this session is restricted and may not.
    /// </summary>
    public bool IsOperator { get; } =
        SessionGrant.Parse(Rights.Describe(ServiceNames.MemberAdmin)).Allows(ServiceNames.MemberAdmin, GrantText.Change, "");

    /// <inheritdoc cref="StoredProgram.SessionLimits"/>
    public IReadOnlyList<string> SessionLimits => [.. Part.Programs.Describe().Select(static limit => $"{ServiceNames.Processes}.{limit}")];

    public bool Controls(StoredProgram program) => IsOperator || program.Owner == Rights.Account;

    public bool Has(string service) => Rights.Includes(service) && Services?.Contains(service) != false;

    /// <exception cref="WetwareException">The caller is missing a right that the instance needs.</exception>
    public void RequireStart(Slot slot)
    {
        Rights.Require(ServiceNames.Detach, GrantText.Write, slot.Program.Name);
        if (Rights.Describe(ServiceNames.Processes).Count == 0)
        {
            throw Rights.Denied(ServiceNames.Processes);
        }

        if (slot.Anchor is { } path)
        {
            RequireService(ServiceNames.Anchors);
            Rights.Require(ServiceNames.Anchors, GrantText.Read, path);
            Rights.Require(ServiceNames.Anchors, GrantText.Write, path);
        }
    }

    /// <summary>
    /// Returns the grants to store for a program. A grant of a whole service is narrowed to what the caller's session has of that service.
    /// </summary>
    /// <param name="grants">What the caller asks for.</param>
    /// <param name="known">The services of the node.</param>
    /// <exception cref="WetwareException">A grant is invalid, or exceeds the caller's.</exception>
    public string[] Bound(IReadOnlyList<string> grants, IReadOnlyList<string> known)
    {
        var asked = SessionGrant.Parse(grants);
        var quota = new[] { asked.QueueBytesMax, Part.QueueBytesMax }.Min();
        return
        [
            .. grants.Where(IsNoQuota).SelectMany(text => Bound(text, known)).Where(IsNoQuota).Distinct(StringComparer.Ordinal),
            .. quota is { } bytes ? [GrantText.DescribeQuota(bytes)] : Array.Empty<string>(),
        ];

        static bool IsNoQuota(string text) => GrantText.ParseQuota(text) is null;
    }

    private IReadOnlyList<string> Bound(string text, IReadOnlyList<string> known)
    {
        var isBounded = Services is not null || Rights.PartTexts.Count > 0;
        var (service, names, limits) = GrantText.Parse(text);
        if (service == GrantText.All)
        {
            return isBounded ? Part.Describe(known.Where(Has)) : [text];
        }

        RequireService(
            known.Contains(service)
                ? service
                : throw new WetwareException(
                    FailureReason.Invalid,
                    $"there is no service '{service}'; there are {string.Join(", ", known)}"
                )
        );
        if (names is null)
        {
            return limits is null ? Part.Describe([service]) : [text];
        }

        // HTTP patterns must match exactly. A grant that names a private address allows more than 'http' as a whole, which excludes such
        // addresses.
        var isWithin = names
            .Describe()
            .Select(static line => line.Split('=', 2))
            .All(parts =>
                service == ServiceNames.Http
                    ? Part.PatternsOf(service, parts[0]).Contains(parts.ElementAtOrDefault(1) ?? "*")
                    : Part.Allows(service, parts[0], parts.ElementAtOrDefault(1) ?? "*")
            );
        return isWithin || !isBounded
            ? [text]
            : throw new WetwareException(FailureReason.Denied, $"'{text}' is not among the grants of this session or program");
    }

    private void RequireService(string service)
    {
        if (!Has(service))
        {
            throw Rights.Includes(service)
                ? new WetwareException(FailureReason.Denied, $"'{service}' is not granted to this program; start it with --grant {service}")
                : Rights.Denied(service);
        }
    }
}
