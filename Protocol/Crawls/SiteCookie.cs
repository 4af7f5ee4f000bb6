namespace Wetware.Protocol.Crawls;

/// <summary>A cookie with which a crawl begins (RFC 6265). Its value is a secret: it is in no log, status or archive.</summary>
/// <param name="Domain">The host that gets it, at any port.</param>
/// <param name="Name">The name.</param>
/// <param name="Value">The value, until the site sets a cookie with this name.</param>
public sealed record SiteCookie(string Domain, string Name, string Value)
{
    /// <summary>Whether the subdomains get it too.</summary>
    public bool IncludesSubdomains { get; init; }

    /// <summary>The path below which it is sent.</summary>
    public string Path { get; init; } = "/";

    /// <summary>Whether it is sent only over https.</summary>
    public bool IsSecure { get; init; }

    /// <summary>The name and the domain, without the value.</summary>
    public override string ToString() => $"{Name} for {Domain}";
}
