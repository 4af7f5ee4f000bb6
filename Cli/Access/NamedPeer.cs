using Wetware.Core;

namespace Wetware.Cli.Access;

/// <summary>
/// A peer id, or a member's short name as health reports print it. A prefix is not accepted, because a revocation is permanent.
/// </summary>
internal readonly record struct NamedPeer(PeerId Peer, string Text)
{
    private const int NameLength = 10;

    public bool IsMember => Peer.IsNone;

    /// <exception cref="CommandException">The text is neither a peer id nor a short name.</exception>
    public static NamedPeer Parse(string text) =>
        PeerId.TryParse(text, out var peer) ? new(peer, text)
        : text.Length == NameLength && text.All(char.IsAsciiHexDigit) ? new(PeerId.None, text)
        : throw new CommandException($"'{text}' is not a peer id; see 'ww auth list'");

    /// <exception cref="WetwareException">No member has the name.</exception>
    public PeerId Resolve(IEnumerable<PeerId> members)
    {
        var name = Text;
        return !IsMember ? Peer
            : members.Distinct().Where(member => NodeName.Of(member).Equals(name, StringComparison.OrdinalIgnoreCase)).ToList() is [var one]
                ? one
            : throw new WetwareException(FailureReason.NotFound, $"there is no member '{name}'; 'ww member ls' lists them");
    }
}
