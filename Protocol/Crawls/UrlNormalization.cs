namespace Wetware.Protocol.Crawls;

/// <summary>Differences between URLs that a crawl can ignore. It fetches the first spelling that it finds, unchanged.</summary>
[Flags]
public enum UrlNormalization
{
    /// <summary>URLs are the same only if a server cannot tell them apart.</summary>
    None = 0,

    /// <summary>The spelling of percent-escapes (RFC 3986, section 6.2.2).</summary>
    Escapes = 1,

    /// <summary>The order of query parameters with different names, and empty parameters.</summary>
    Query = 2,

    /// <summary>Parameters that track campaigns and clicks, such as utm_source and gclid.</summary>
    Tracking = 4,

    /// <summary>Slashes at the end of the path.</summary>
    Slash = 8,

    /// <summary>The values of session ids, such as jsessionid and PHPSESSID.</summary>
    Sessions = 16,
}
