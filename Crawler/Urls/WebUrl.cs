namespace Wetware.Crawler.Urls;

/// <summary>A URL of any scheme (WHATWG URL, section 4.1). Its parts are in their serialized form.</summary>
/// <param name="Scheme">The scheme in lower case, without its colon.</param>
internal readonly record struct WebUrl(string Scheme)
{
    /// <summary>The user's name and password; null if both are empty.</summary>
    public string? UserInfo { get; init; }

    /// <summary>The host, and the port if it is not the scheme's default; null if the URL has no host.</summary>
    public string? Authority { get; init; }

    /// <summary>The path.</summary>
    public string Path { get; init; } = "";

    /// <summary>The text after the question mark; null if there is no question mark.</summary>
    public string? Query { get; init; }

    /// <summary>The text after the number sign; null if there is no number sign.</summary>
    public string? Fragment { get; init; }

    internal int? DefaultPort =>
        Scheme switch
        {
            "http" or "ws" => 80,
            "https" or "wss" => 443,
            "ftp" => 21,
            _ => null,
        };

    internal bool IsSpecial => DefaultPort is not null || Scheme == "file";

    /// <summary>The whole URL (section 4.5).</summary>
    public override string ToString()
    {
        var start =
            Authority is not null ? "//"
            : Path.StartsWith("//", StringComparison.Ordinal) ? "/."
            : "";
        return $"{Scheme}:{start}{UserInfo}{Sign(UserInfo, "@")}{Authority}{Path}{Sign(Query, "?")}{Query}{Sign(Fragment, "#")}{Fragment}";

        static string Sign(string? part, string sign) => part is null ? "" : sign;
    }
}
