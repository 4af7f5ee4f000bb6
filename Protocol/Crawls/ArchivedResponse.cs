namespace Wetware.Protocol.Crawls;

/// <summary>One response of a crawl as WARC 1.1 records, with the fields that an index needs.</summary>
/// <param name="Url">The URL that was requested.</param>
/// <param name="FetchedAt">The date of the records in Unix milliseconds.</param>
/// <param name="Status">The status of the response.</param>
/// <param name="MediaType">The media type; "warc/revisit" for an unchanged page.</param>
/// <param name="Digest">The WARC-Payload-Digest; empty for an unchanged page.</param>
/// <param name="Records">The response or revisit record, the request record and the metadata record. Each is one gzip member.</param>
/// <param name="ResponseLength">The number of bytes of the first gzip member, which is the response or revisit record.</param>
public sealed record ArchivedResponse(
    string Url,
    ulong FetchedAt,
    int Status,
    string MediaType,
    string Digest,
    ReadOnlyMemory<byte> Records,
    int ResponseLength
);
