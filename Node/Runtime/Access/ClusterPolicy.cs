using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// What clients can do, by section: <c>[anyone]</c>, <c>[role.NAME]</c> for a role in certificates, and <c>[peer.ID]</c>. An account has
/// the rights of all sections that apply to it. Nothing is taken away by a section. Immutable.
/// </summary>
internal sealed class ClusterPolicy
{
    /// <summary>The section for all accounts.</summary>
    public const string Anyone = "anyone";

    /// <summary>The prefix of the names of role sections.</summary>
    public const string Role = "role";

    /// <summary>The prefix of the names of peer sections.</summary>
    public const string Peer = "peer";

    private readonly IReadOnlyDictionary<string, SessionGrant> _sections;

    /// <param name="source">Where the policy comes from, such as a file name, for messages.</param>
    /// <param name="text">The policy as TOML.</param>
    /// <param name="sections">The rights by section.</param>
    public ClusterPolicy(string source, string text, IReadOnlyDictionary<string, SessionGrant> sections)
    {
        Source = source;
        Text = text;
        _sections = sections;
    }

    /// <summary>Where the policy comes from, such as a file name, for messages.</summary>
    public string Source { get; }

    /// <summary>The policy as TOML.</summary>
    public string Text { get; }

    /// <summary>The number of sections.</summary>
    public int Count => _sections.Count;

    /// <summary>The rights that all accounts have.</summary>
    public SessionGrant OfAnyone => _sections.GetValueOrDefault(Anyone, SessionGrant.None);

    /// <summary>The names of the sections.</summary>
    public IEnumerable<string> Sections => _sections.Keys;

    /// <summary>The rights of an account to which only this section and <c>[anyone]</c> apply.</summary>
    public SessionGrant With(string section) => OfAnyone.Or(_sections.GetValueOrDefault(section, SessionGrant.None));

    /// <summary>Whether a peer has a section of its own.</summary>
    public bool Names(in PeerId peer) => _sections.ContainsKey($"{Peer}.{peer}");

    /// <summary>The rights of a client.</summary>
    /// <param name="peer">The client.</param>
    /// <param name="roles">The roles in its certificate.</param>
    public SessionGrant Decide(in PeerId peer, IReadOnlyList<string> roles) =>
        Applying(peer, roles).Aggregate(SessionGrant.None, (all, section) => all.Or(_sections[section]));

    /// <summary>Describes the sections that apply to a client, as text for messages.</summary>
    public string Explain(in PeerId peer, IReadOnlyList<string> roles)
    {
        var sections = string.Join(" and ", Applying(peer, roles).Select(static section => $"[{section}]"));
        return sections.Length > 0 ? $"{sections} of {Source}" : $"{Source} (which has no section for this peer or its roles)";
    }

    private IEnumerable<string> Applying(PeerId peer, IReadOnlyList<string> roles)
    {
        string[] all = [Anyone, .. roles.Select(static role => $"{Role}.{role}"), $"{Peer}.{peer}"];
        Invariant.Check(all.Length == roles.Count + 2);
        return all.Distinct().Where(_sections.ContainsKey);
    }
}
