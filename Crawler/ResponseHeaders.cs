namespace Wetware.Crawler;

/// <summary>The header lines of a response. Each character of a value stands for one byte. The case of names does not matter.</summary>
/// <param name="Lines">The names and values.</param>
public sealed record ResponseHeaders(IReadOnlyList<(string Name, string Value)> Lines)
{
    /// <summary>No headers.</summary>
    public static ResponseHeaders None { get; } = new([]);

    /// <summary>The first value of a header, or null.</summary>
    public string? this[string name] => All(name).FirstOrDefault();

    /// <summary>The value of each line of a header.</summary>
    public IEnumerable<string> All(string name)
    {
        for (var at = 0; at < Lines.Count; at++)
        {
            if (Lines[at].Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                yield return Lines[at].Value;
            }
        }
    }

    internal bool ForbidsSniffing => "nosniff".Equals(this["X-Content-Type-Options"], StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Whether a firewall says that it has sent a bot challenge in place of the page. The firewall can be that of Cloudflare, Vercel, AWS
    /// or SiteGround.
    /// </summary>
    internal bool DeclaresChallenge =>
        Lines.Any(static line =>
            line.Value.Trim().ToLowerInvariant() is "challenge" or "captcha"
            && line.Name.ToLowerInvariant() is "cf-mitigated" or "x-vercel-mitigated" or "x-amzn-waf-action" or "sg-captcha"
        );

    internal string Joined(string name) => string.Join(", ", All(name));
}
