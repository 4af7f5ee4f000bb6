using System.Text;
using Wetware.Core.Multiformats;
using Wetware.Core.Text;

namespace Wetware.Core.Identity;

/// <summary>
/// The secret that the nodes and clients of a cluster share. Its holders derive the same keys from it. During a rotation it is a list: the
/// first entry signs, and all are accepted. Immutable.
/// </summary>
public sealed class ClusterSecret
{
    /// <summary>
    /// The length of a generated secret, which has 187 random bits. Shorter ones are refused, because whoever sees a derived public key can
    /// test guesses offline.
    /// </summary>
    internal const int CharsMin = 32;

    /// <summary>The longest list. A rotation needs two entries, and each costs a key derivation at the start.</summary>
    internal const int CountMax = 8;

    /// <summary>What is printed in place of a secret.</summary>
    internal const string Hidden = "(hidden)";

    private readonly string[] _entries;

    private ClusterSecret(string[] entries, string source, bool isAutomatic) =>
        (_entries, Source, IsAutomatic) = (entries, source, isAutomatic);

    /// <summary>The number of entries; at least one.</summary>
    internal int Count => _entries.Length;

    /// <summary>The option, variable or file that it came from, for messages.</summary>
    internal string Source { get; }

    /// <summary>Whether it was made for the user of this host, instead of being given.</summary>
    internal bool IsAutomatic { get; }

    /// <summary>Makes a new random secret of letters and digits, as <c>ww auth secret</c> does.</summary>
    public static string Generate()
    {
        var random = P256.NewSecret(P256Provider.For(CryptoProvider.Auto));
        var digits = new byte[2 * random.Length];
        var count = Base58.Encode(random, digits);

        // The leading digits of a number are not uniform, so take the last ones.
        return Encoding.ASCII.GetString(digits, count - CharsMin, CharsMin);
    }

    /// <summary>Names the source, and never the secret.</summary>
    public override string ToString() => $"the secret of {Source}";

    /// <summary>Parses one secret, or a list that is separated by commas or line ends.</summary>
    /// <param name="text">The text.</param>
    /// <param name="source">See <see cref="Source"/>.</param>
    /// <param name="isAutomatic">See <see cref="IsAutomatic"/>.</param>
    /// <exception cref="WetwareOptionsException">The text is no valid secret. The message shows no part of it.</exception>
    internal static ClusterSecret Parse(string text, string source, bool isAutomatic = false)
    {
        var entries = ListText.Split(text);
        if (FindFault(entries) is { } fault)
        {
            throw new WetwareOptionsException($"{source} {fault}; 'ww auth secret' or ClusterSecret.Generate() makes a secret");
        }

        return new ClusterSecret([.. entries.Distinct(StringComparer.Ordinal)], source, isAutomatic);
    }

    /// <summary>Whether a text that was meant to be something else could be a secret, so that no message may repeat it.</summary>
    internal static bool Resembles(string text) =>
        FindFault(ListText.Split(text.Trim('"', '\''))) is null
        && !Path.IsPathRooted(text)
        && !text.Contains('.', StringComparison.Ordinal);

    /// <summary>Derives a private key, which the caller must dispose. The same entry and purpose always give the same key.</summary>
    /// <param name="purpose">The keys of different purposes are independent.</param>
    /// <param name="index">The entry of the list.</param>
    /// <param name="provider">Implements the key, and does not change it.</param>
    internal PeerKey DeriveKey(string purpose, int index = 0, CryptoProvider provider = CryptoProvider.Auto) =>
        PeerKey.Derive(Encoding.UTF8.GetBytes(_entries[index]), Encoding.UTF8.GetBytes("ww-secret/" + purpose), provider);

    private static string? FindFault(string[] entries)
    {
        if (entries.Length == 0)
        {
            return "is empty";
        }

        if (entries.Any(static entry => entry.AsSpan().ContainsAnyExceptInRange('!', '~')))
        {
            return "is no secret: it has a space, or a character outside of printable ASCII";
        }

        if (entries.Any(static entry => entry.Length < CharsMin))
        {
            return $"has a secret of fewer than {CharsMin} characters, which could be guessed";
        }

        if (entries.Any(static entry => entry[0] == '#' || !entry.Any(char.IsAsciiLetterOrDigit)))
        {
            return "has a comment or a separator line, which would count as a secret";
        }

        if (entries.Any(IsWrapped))
        {
            return "has quotes, a variable or an assignment in place of the bare secret";
        }

        if (entries.Any(IsPath))
        {
            return "has a path in place of a secret; name a file with --secret-file, WW_SECRET_FILE or SecretFile";
        }

        return entries.Length > CountMax ? $"has more than {CountMax} secrets" : null;
    }

    /// <summary>Whether a shell or a template should have replaced a text, such as <c>${NAME}</c>. Others could guess it.</summary>
    private static bool IsWrapped(string entry) =>
        entry is ['$', '{', .., '}'] or ['$', '(', .., ')'] or ['{', .., '}'] or ['<', .., '>'] or ['%', .., '%']
        || entry is ['"', .., '"'] or ['\'', .., '\'']
        || (entry[0] == '$' && entry.Skip(1).All(static one => one is (>= 'A' and <= 'Z') or (>= '0' and <= '9') or '_'))
        || entry.StartsWith("WW_SECRET=", StringComparison.Ordinal);

    /// <summary>
    /// Whether a text is a path, which others could guess. The file need not exist: its volume may be missing. Random base64 can start with
    /// a slash too, but has capitals, and no dot.
    /// </summary>
    private static bool IsPath(string entry)
    {
        if (entry is ['/', ..])
        {
            return entry.Contains('.', StringComparison.Ordinal) || !entry.Any(char.IsAsciiLetterUpper);
        }

        return entry is ['.' or '~', '/' or '\\', ..] or ['.', '.', '/' or '\\', ..] or [_, ':', '\\', ..];
    }
}
