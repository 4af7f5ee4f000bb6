using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>The rules of one robots.txt for one crawler.</summary>
internal sealed class RobotsRules
{
    private readonly RobotsRule[] _rules;
    private readonly RobotsDialect _dialect;

    internal RobotsRules(RobotsRule[] rules, uint crawlDelayMilliseconds, RobotsDialect dialect) =>
        (_rules, CrawlDelayMilliseconds, _dialect, Refusal) = (rules, crawlDelayMilliseconds, dialect, FetchProblem.RobotsDisallow);

    internal RobotsRules(FetchProblem failure) => (_rules, Refusal) = ([], failure);

    /// <summary>For a site without a robots.txt: everything is allowed (RFC 9309, section 2.3.1.3).</summary>
    public static RobotsRules AllowAll { get; } = new([], 0, RobotsDialect.Rfc9309);

    /// <summary>For a site whose server failed to deliver its robots.txt: nothing is allowed (RFC 9309, section 2.3.1.4).</summary>
    public static RobotsRules DisallowAll { get; } = new(FetchProblem.RobotsUnreachable);

    /// <summary>The pause between requests that the site asks for; 0 for no pause. Not part of the RFC, but in wide use.</summary>
    public uint CrawlDelayMilliseconds { get; }

    /// <summary>Whether the server failed to deliver the file.</summary>
    public bool IsUnreachable => Refusal != FetchProblem.RobotsDisallow;

    /// <summary>
    /// The reason that is reported for a URL that these rules do not allow: <c>RobotsDisallow</c>, or why the file is unreachable.
    /// </summary>
    public FetchProblem Refusal { get; }

    /// <summary>
    /// Whether the path and query may be fetched. The longest matching rule decides; of two equally long rules, Allow wins. A path that no
    /// rule matches is allowed. In the RFC's dialect, /robots.txt itself is always allowed.
    /// </summary>
    public bool Allows(ReadOnlySpan<char> pathAndQuery)
    {
        if (_dialect == RobotsDialect.Rfc9309 && pathAndQuery.SequenceEqual("/robots.txt"))
        {
            return true;
        }

        if (_rules.Length == 0)
        {
            return !IsUnreachable;
        }

        pathAndQuery = _dialect == RobotsDialect.Google ? pathAndQuery : RobotsRule.Spell(pathAndQuery);
        var (longest, searched) = (-1, 0);
        var allows = true;
        foreach (ref readonly var rule in _rules.AsSpan())
        {
            if ((rule.Length > longest || (rule.Length == longest && rule.Allows)) && rule.Matches(pathAndQuery, ref searched))
            {
                longest = rule.Length;
                allows = rule.Allows;
            }

            if (searched > Limits.RobotsSearchCharactersMax)
            {
                return false;
            }
        }

        return allows;
    }
}
