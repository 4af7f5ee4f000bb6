namespace Wetware.Protocol.Crawls;

/// <summary>The ways to read a robots.txt.</summary>
public enum RobotsDialect
{
    /// <summary>RFC 9309.</summary>
    Rfc9309 = 0,

    /// <summary>Google's parser: it accepts misspelt keys and missing colons, and an allowed index.html allows its folder.</summary>
    Google = 1,
}
