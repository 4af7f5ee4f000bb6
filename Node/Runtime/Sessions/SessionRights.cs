using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// What an account (the peer id that logged in) can do on this node, until its rights change. Then all objects that were made with the old
/// rights refuse calls, including those that the account has passed on. Safe for concurrent use.
/// </summary>
internal sealed class SessionRights
{
    private readonly SessionGrant _grant;
    private readonly SessionGrant _part;

    /// <param name="account">The account.</param>
    /// <param name="grant">What is granted to it.</param>
    /// <param name="rule">A human-readable description of the rule that determined the rights.</param>
    /// <param name="certificate">The certificate of the account; null if it has none.</param>
    /// <param name="permits">The permits that the account shares with the other accounts on this node.</param>
    public SessionRights(
        PeerId account,
        SessionGrant grant,
        string rule,
        MembershipCertificate? certificate = null,
        AccountLimiter.Shared? permits = null
    )
        : this(account, grant, SessionGrant.All, [], rule, certificate, new RightsLife(permits)) { }

    private SessionRights(
        PeerId account,
        SessionGrant grant,
        SessionGrant part,
        IReadOnlyList<string> texts,
        string rule,
        MembershipCertificate? certificate,
        RightsLife life
    )
    {
        Account = account;
        _grant = grant;
        _part = part;
        PartTexts = texts;
        Rule = rule;
        Certificate = certificate;
        Life = life;
        Programs = grant.Programs.And(part.Programs);
    }

    /// <summary>The account.</summary>
    public PeerId Account { get; }

    /// <summary>The number by which the replicated state knows the account. It is never 0, which means the cluster itself.</summary>
    public uint Number => NumberOf(Account);

    /// <summary>A human-readable description of the rule that determined the rights.</summary>
    public string Rule { get; }

    /// <summary>The certificate on which the rights depend; null if there is none.</summary>
    public MembershipCertificate? Certificate { get; }

    /// <summary>Whether the account has proved that it holds the cluster's secret.</summary>
    public bool HoldsSecret => SecretAuthority.IsOfHolder(Certificate);

    /// <summary>The grants to which the session has restricted itself; empty if it has all rights of its account.</summary>
    public IReadOnlyList<string> PartTexts { get; }

    /// <summary>The limits for programs.</summary>
    public ProgramLimits Programs { get; }

    /// <inheritdoc cref="SessionGrant.QueueBytesMax"/>
    public long? QueueBytesMax => new[] { _grant.QueueBytesMax, _part.QueueBytesMax }.Min();

    /// <summary>
    /// The patterns of the keys that count towards the account's storage quota. A session cannot leave keys out by restricting itself.
    /// </summary>
    public IReadOnlyList<string> PaidKeys => [.. _grant.PatternsOf(ServiceNames.Queues, GrantText.Write), IdempotencyKeys.Of(this) + "*"];

    /// <summary>How long the rights are valid. Restricted copies of these rights share it.</summary>
    public RightsLife Life { get; }

    /// <summary>Canceled when the rights have changed.</summary>
    public CancellationToken Changed => Life.Over;

    /// <summary>Whether no service is granted.</summary>
    public bool IsNone => _grant.IsNone;

    /// <summary>Whether the account can change the policy, and so could grant itself everything.</summary>
    public bool IsOperator => Allows(ServiceNames.MemberAdmin, GrantText.Change, "");

    /// <summary>
    /// The 32-bit number of an account. A brute-force search can find a key with another account's number, so only one of the two
    /// may be admitted.
    /// </summary>
    public static uint NumberOf(PeerId account) => Math.Max(1, (uint)(account.Tail ^ (account.Tail >> 32)));

    /// <summary>The same rights with another explanation.</summary>
    public SessionRights Explained(string rule, MembershipCertificate? certificate) =>
        new(Account, _grant, _part, PartTexts, rule, certificate, Life);

    /// <summary>Returns a subset of these rights. It is revoked together with them.</summary>
    /// <param name="texts">The grants to keep, as <see cref="SessionGrant.Parse"/> reads them; empty to keep all.</param>
    /// <exception cref="WetwareException">A text is invalid, or names a service that is not granted.</exception>
    public SessionRights Restrict(IReadOnlyList<string> texts)
    {
        Invariant.Check(PartTexts.Count == 0);
        if (texts.FirstOrDefault(text => !SessionGrant.Parse(text).IsWithin(_grant)) is { } missing)
        {
            throw Denied(missing);
        }

        return texts.Count == 0 ? this : new(Account, _grant, SessionGrant.Parse(texts), texts, Rule, Certificate, Life);
    }

    /// <summary>Whether a service is granted, at least in part.</summary>
    public bool Includes(string service) => _grant.Includes(service) && _part.Includes(service);

    /// <summary>
    /// Whether the session may perform an action on a named resource of a service, such as publishing to the queue "orders".
    /// </summary>
    public bool Allows(string service, string action, string name) =>
        Allows(_grant, service, action, name) && Allows(_part, service, action, name);

    /// <summary>
    /// Whether a queue counts towards the account's storage quota, as all do to which it may publish. A session cannot leave queues out by
    /// restricting itself.
    /// </summary>
    public bool PaysFor(string queue) =>
        !queue.StartsWith(GrantText.Reserved, StringComparison.Ordinal) && Allows(_grant, ServiceNames.Queues, GrantText.Publish, queue);

    /// <summary>Whether an action is allowed on a path within a service, or on some path below it.</summary>
    public bool LeadsTo(string service, string action, string path) =>
        _grant.LeadsTo(service, action, path) && _part.LeadsTo(service, action, path);

    /// <summary>Throws unless the session may perform an action on a named resource of a service.</summary>
    /// <exception cref="WetwareException">It is not allowed. The message names the rule that applied.</exception>
    public void Require(string service, string action, string name)
    {
        if (!Allows(service, action, name))
        {
            throw Denied(
                name.Length > 0 ? $"{service}.{action}={name}"
                : action.Length > 0 ? $"{service}.{action}"
                : service
            );
        }
    }

    /// <summary>The account's grants for a service, in the text form that <see cref="Restrict"/> reads.</summary>
    public IReadOnlyList<string> Describe(string service) => _grant.Describe([service]);

    /// <summary>Explains why a grant is missing.</summary>
    public WetwareException Denied(string missing) =>
        new(
            FailureReason.Denied,
            $"'{missing}' is not granted to peer {Account} by {Rule}"
                + (PartTexts.Count > 0 ? ", within the grants that this session or program was started with" : "")
        );

    /// <summary>Revokes these rights, so that all objects that were created with them refuse calls.</summary>
    /// <param name="reason">The error message for later calls.</param>
    public void End(string reason) => Life.End(reason);

    /// <summary>
    /// Creates an object of a session. After the rights have changed, it refuses all calls, and so do the objects that it has returned.
    /// </summary>
    public TClient Serve<TClient>(ICapabilityServer server)
        where TClient : struct, ICapabilityClient<TClient> => TClient.From(Serve(server));

    /// <inheritdoc cref="Serve{TClient}(ICapabilityServer)"/>
    public Capability Serve(ICapabilityServer server) => Capability.Serve(new Guarded(server, Life));

    /// <summary>Creates an object that fails each call, because a grant is missing.</summary>
    public static TClient Refuse<TClient>(WetwareException denied)
        where TClient : struct, ICapabilityClient<TClient> => TClient.From(Capability.Serve(new Refusing(denied)));

    /// <summary>Writes a readable description of the rights into a session.</summary>
    /// <param name="wire">The account in the session.</param>
    /// <param name="services">The services of the node.</param>
    public void Write(Session.Account.Builder wire, IEnumerable<string> services)
    {
        var all = services.Where(Includes).ToArray();
        var grants = (PartTexts.Count > 0 ? _part : _grant).Describe(all);
        wire.SetPeer(Account.Bytes);
        wire.SetRule(Rule);
        TextList.Write(wire.InitGrants(grants.Count), grants);
        if (Certificate is { } certificate)
        {
            wire.End = HoldsSecret ? 0 : certificate.End.ToUnixTimeSeconds();
            TextList.Write(wire.InitRoles(certificate.Roles.Count), certificate.Roles);
        }
    }

    /// <summary>
    /// Whether a grant allows an action on a name. A right to a queue also covers its partitions. That rule does not apply to keys,
    /// although they belong to the same service.
    /// </summary>
    private static bool Allows(SessionGrant grant, string service, string action, string name) =>
        grant.Allows(service, action, name)
        || (
            service == ServiceNames.Queues
            && action is not (GrantText.Read or GrantText.Write)
            && PartitionNames.QueueOf(name) is { } queue
            && grant.Allows(service, action, queue)
        );

    private sealed class Refusing(WetwareException denied) : ICapabilityServer
    {
        // Create a new exception for each call. A shared instance would accumulate the stack traces of all calls without bound.
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
            ValueTask.FromException(new WetwareException(denied.Reason, denied.Message));
    }
}
