using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>
/// Parses a robots.txt (RFC 9309). A group begins with one or more User-agent lines. All groups that name the crawler apply together; the
/// groups of <c>*</c> apply only if no group names the crawler. The parser skips lines that it does not understand.
/// </summary>
internal static class RobotsParser
{
    private const string White = " \t\v\f";

    /// <summary>
    /// Google accepts misspelled keys: a key that starts with any spelling in a row is read as the first one in that row.
    /// </summary>
    private static readonly string[][] GoogleKeys =
    [
        ["user-agent", "useragent", "user agent"],
        ["allow"],
        ["disallow", "dissallow", "dissalow", "disalow", "diasllow", "disallaw"],
        ["sitemap", "site-map"],
    ];

    /// <summary>Returns the rules for one crawler.</summary>
    /// <param name="file">The file's bytes. Lines beyond <see cref="Limits.RobotsBytesMax"/> are ignored.</param>
    /// <param name="productToken">The crawler's name, such as <c>wetware</c>.</param>
    /// <param name="dialect">Whether the file is read by the RFC or as Google reads it.</param>
    public static RobotsRules Parse(ReadOnlySpan<byte> file, string productToken, RobotsDialect dialect = RobotsDialect.Rfc9309)
    {
        var (own, everyone, others) = (new Group(), new Group(), new Group());

        // A User-agent line starts a new group only after a rule (section 2.2.4). A Crawl-delay applies only to the latest run of
        // User-agent lines. Both a rule and a delay end such a run.
        HashSet<Group> ruled = [],
            delayed = [];
        var (hasRules, hasDelay) = (false, false);
        foreach (var (key, value) in Records(file, dialect))
        {
            if (key == "user-agent")
            {
                (ruled, delayed) = (hasRules ? [] : ruled, hasRules || hasDelay ? [] : delayed);
                (hasRules, hasDelay) = (false, false);
                var group =
                    value is "*" or ['*', ' ' or '\t', ..] ? everyone
                    : Names(value, productToken) ? own
                    : others;
                group.IsNamed = true;
                ruled.Add(group);
                delayed.Add(group);
            }
            else if (key is "allow" or "disallow")
            {
                hasRules = true;
                foreach (var group in ruled.Where(group => group != others))
                {
                    group.AddRule(value, key == "allow", dialect);
                }
            }
            else if (
                key == "crawl-delay"
                && double.TryParse(value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            )
            {
                hasDelay = true;
                foreach (var group in delayed)
                {
                    group.Delay = (uint)Math.Min(seconds * 1000, Limits.CrawlDelayMillisecondsMax);
                }
            }
        }

        var chosen = own.IsNamed ? own : everyone;
        return new RobotsRules([.. chosen.Rules], chosen.Delay, dialect);
    }

    /// <summary>
    /// The references in the Sitemap lines, which apply to all crawlers. If the file has none, returns the conventional "/sitemap.xml".
    /// </summary>
    internal static IEnumerable<string> Sitemaps(ReadOnlySpan<byte> file) => ListedSitemaps(file).DefaultIfEmpty("/sitemap.xml");

    internal static IEnumerable<string> ListedSitemaps(ReadOnlySpan<byte> file) =>
        Records(file, RobotsDialect.Google).Where(line => line is ("sitemap", not "")).Select(line => line.Value);

    private static List<(string Key, string Value)> Records(ReadOnlySpan<byte> file, RobotsDialect dialect)
    {
        var isGoogle = dialect == RobotsDialect.Google;
        var records = new List<(string, string)>();
        file = Bounded(file, InUtf8(file));
        var text = Encoding.Latin1.GetString(file[file.CommonPrefixLength(Encoding.UTF8.Preamble)..]).AsSpan();
        foreach (var range in text.SplitAny('\r', '\n'))
        {
            var line = text[range];

            // A file that several scripts have generated can start with several byte order marks.
            while (range.Start.Value == 0 && line.StartsWith("\u00EF\u00BB\u00BF"))
            {
                line = line[Encoding.UTF8.Preamble.Length..];
            }

            line = isGoogle ? line[..Math.Min(line.Length, Limits.GoogleRobotsLineBytesMax)] : line;
            line = (line.IndexOf('#') is >= 0 and var comment ? line[..comment] : line).Trim(White);
            var colon = line.IndexOf(':');
            if (colon < 0 && isGoogle && line.IndexOfAny(White) is > 0 and var gap && !line[gap..].TrimStart(White).ContainsAny(White))
            {
                colon = gap;
            }

            if (colon > 0)
            {
                var key = line[..colon].Trim(White).ToString().ToLowerInvariant();
                records.Add((isGoogle ? GoogleKey(key) : key, Percent.EncodeOctets(line[(colon + 1)..].Trim(White).ToString())));
            }
        }

        return records;
    }

    private static string GoogleKey(string key) =>
        Array.Find(GoogleKeys, row => Array.Exists(row, spelling => key.StartsWith(spelling, StringComparison.Ordinal)))?[0] ?? key;

    /// <summary>
    /// Converts a file in UTF-16 to UTF-8. The RFC demands UTF-8, but some editors save UTF-16, and the rules must still be obeyed.
    /// </summary>
    private static ReadOnlySpan<byte> InUtf8(ReadOnlySpan<byte> file) =>
        file switch
        {
            [0xFF, 0xFE, ..] or [not 0, 0, not 0, 0, ..] => Encoding.UTF8.GetBytes(Encoding.Unicode.GetString(file)),
            [0xFE, 0xFF, ..] or [0, not 0, 0, not 0, ..] => Encoding.UTF8.GetBytes(Encoding.BigEndianUnicode.GetString(file)),
            _ => file,
        };

    /// <summary>
    /// The complete lines within the size limit. A truncated last line is dropped, because a shorter path prefix would match more than the
    /// site intended.
    /// </summary>
    private static ReadOnlySpan<byte> Bounded(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> file)
    {
        if (sent.Length <= Limits.RobotsBytesMax)
        {
            return file;
        }

        var bounded = file[..Math.Min(file.Length, Limits.RobotsBytesMax)];
        var lines = bounded[..(bounded.LastIndexOfAny((byte)'\n', (byte)'\r') + 1)];
        Invariant.Check(lines.IsEmpty || lines[^1] is (byte)'\n' or (byte)'\r');
        return lines;
    }

    /// <summary>
    /// Whether a User-agent value names the crawler. A version or comment after the token does not matter (section 2.2.1).
    /// </summary>
    private static bool Names(string agent, string productToken) =>
        productToken.Length > 0 && FetchSettings.TokenOf(agent).Equals(productToken, StringComparison.OrdinalIgnoreCase);

    private sealed class Group
    {
        public List<RobotsRule> Rules { get; } = [];

        public uint Delay { get; set; }

        public bool IsNamed { get; set; }

        public void AddRule(string pattern, bool allows, RobotsDialect dialect)
        {
            // An empty pattern matches nothing.
            if (pattern.Length > 0)
            {
                Rules.Add(new RobotsRule(pattern, allows, dialect));
            }

            var name = pattern.LastIndexOf('/') + 1;
            if (dialect == RobotsDialect.Google && allows && name > 0 && pattern.AsSpan(name).StartsWith("index.htm"))
            {
                Rules.Add(new RobotsRule(pattern[..name] + "$", allows, dialect));
            }
        }
    }
}
