using Wetware.Cli.Parsing;
using Wetware.Core;

namespace Wetware.Cli.Access;

/// <summary>
/// A peer id, or a member's short name as health reports print it. A prefix is not accepted, because a revocation is permanent.
/// </summary>
internal readonly record struct NamedPeer(PeerId Peer, string Text)
{
    private const int NameLength = 10;

    /// <summary>
    /// The minimum length at which a word that starts like a peer id is treated as a mistyped id, and not as the name of a new key file.
    /// Real ids have 46 or 52 characters.
    /// </summary>
    private const int IdLengthMin = 20;

    public bool IsMember => Peer.IsNone;

    /// <exception cref="UsageException">The text is neither a peer id nor a short name.</exception>
    public static NamedPeer Parse(string text) =>
        PeerId.TryParse(text, out var peer) ? new(peer, text)
        : text.Length == NameLength && text.All(char.IsAsciiHexDigit) ? new(PeerId.None, text)
        : throw new UsageException($"'{text}' is neither a peer id nor the name of a member; see 'ww auth list'.");

    /// <summary>Tells a peer id from the path of a key file, for an argument that can be either.</summary>
    /// <exception cref="UsageException">The text is a mistyped peer id, which would otherwise become the name of a new key.</exception>
    public static bool IsIdAndNoFile(string text, out PeerId peer)
    {
        if (PeerId.TryParse(text, out peer))
        {
            return true;
        }

        var startsAsId = text.StartsWith("Qm", StringComparison.Ordinal) || text.StartsWith("12D3Koo", StringComparison.Ordinal);
        return startsAsId && text.Length >= IdLengthMin && text.All(char.IsAsciiLetterOrDigit) && !File.Exists(text)
            ? throw new UsageException($"'{text}' is not a peer id; for a file of that name, write ./{text}.")
            : false;
    }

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
