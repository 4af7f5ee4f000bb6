namespace Wetware.Crawler;

/// <summary>A request and its response, for the archive.</summary>
/// <param name="Url">The URL that was requested.</param>
/// <param name="Request">The header lines of the request.</param>
/// <param name="Version">The HTTP version of the response.</param>
/// <param name="Status">The status.</param>
/// <param name="Reason">The text after the status.</param>
/// <param name="Headers">The headers of the response.</param>
/// <param name="Body">The body with its content codings, but without its transfer coding.</param>
/// <param name="IsCut">Whether the body was truncated.</param>
internal sealed record Exchange(
    CanonicalUrl Url,
    IReadOnlyList<(string Name, string Value)> Request,
    Version Version,
    int Status,
    string? Reason,
    ResponseHeaders Headers,
    ReadOnlyMemory<byte> Body,
    bool IsCut
);
