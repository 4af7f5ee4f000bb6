using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Records those security options of a node whose omission at a later start would let more peers in. The data folder and backups store it
/// as lines of text. <see cref="RuntimeOptions.Insecure"/> is not among them, because leaving it out turns TLS on.
/// </summary>
internal sealed record SecurityRecord
{
    private const string AuthorityPrefix = "authority ";
    private const string Closed = "access closed";
    private const string Open = "access open";
    private const string Opened = "access open by option";
    private const string Policy = "policy";
    private const string Secret = "secret";

    /// <summary>A line of releases up to 0.9.0, whose HTTP port could be without tokens.</summary>
    private const string HttpLogin = "http-login";
    private const string Restored = "restored";

    /// <summary>Whether a secret, an authority or an allow list decides who belongs to the cluster.</summary>
    public bool IsClosed { get; init; }

    /// <summary>
    /// Whether the operator has chosen an open cluster. A saved policy or saved revocations in the data folder then do not count as signs
    /// of a closed cluster.
    /// </summary>
    public bool IsOpened { get; init; }

    /// <summary>The key of the certificate authority; <c>PeerId.None</c> if there is no authority, or it is unknown.</summary>
    public PeerId Authority { get; init; }

    /// <summary>Whether a policy file or a session policy applies instead of the cluster's policy.</summary>
    public bool HasPolicy { get; init; }

    /// <summary>Whether a secret closes the cluster. Nothing records which, so a new secret locks nobody out of their data.</summary>
    public bool HasSecret { get; init; }

    /// <summary>Whether the log comes from a backup, whose record has not been read yet.</summary>
    public bool IsRestored { get; init; }

    public static SecurityRecord Of(RuntimeOptions options, AccessMode mode) =>
        new()
        {
            IsClosed = !mode.IsOpen,
            HasSecret = !mode.IsOpen && mode.HasSecret,
            Authority = options.Authority is { } authority ? PeerId.Parse(authority) : PeerId.None,
            HasPolicy = options.PolicyFile is not null || !ReferenceEquals(options.SessionPolicy, SessionPolicies.AllowAll),
        };

    /// <summary>Reads a record. A damaged one counts as that of a closed cluster.</summary>
    public static SecurityRecord Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var named = Array.Find(lines, static line => line.StartsWith(AuthorityPrefix, StringComparison.Ordinal));
        var isOpen = lines is [Open or Opened, .. var rest] && rest.All(static line => line is Policy or HttpLogin or Restored);
        return new()
        {
            IsClosed = !isOpen,
            IsOpened = isOpen && lines[0] == Opened,
            Authority =
                named is not null && PeerId.TryParse(named.AsSpan(AuthorityPrefix.Length), out var authority) ? authority : PeerId.None,
            HasPolicy = lines.Contains(Policy),
            HasSecret = lines.Contains(Secret),
            IsRestored = lines.Contains(Restored),
        };
    }

    public string ToText()
    {
        string?[] lines =
        [
            IsClosed ? Closed
            : IsOpened ? Opened
            : Open,
            Authority.IsNone ? null : AuthorityPrefix + Authority.ToString(),
            HasPolicy ? Policy : null,
            HasSecret ? Secret : null,
            IsRestored ? Restored : null,
        ];
        return string.Join('\n', lines.OfType<string>()) + '\n';
    }
}
