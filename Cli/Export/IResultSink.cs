using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>
/// The place to which the results of a crawl are exported. An offset is the position of a result among them, not a byte count.
/// </summary>
internal interface IResultSink : IDisposable
{
    /// <summary>The offset at which an earlier export stopped; 0 if there was none.</summary>
    ulong Next { get; }

    /// <summary>
    /// Writes the formatted bytes of the result with the given offset. For a WARC archive, <c>entry</c> is the response from which the line
    /// in the archive's index is made.
    /// </summary>
    void Write(ulong offset, ReadOnlySpan<byte> bytes, ArchivedResponse? entry = null);

    /// <summary>Makes everything written so far visible to readers. Called when no further results are available for the moment.</summary>
    void Flush();

    /// <summary>Completes the output after the last write. It is called even if the export failed or was interrupted.</summary>
    void Finish();
}
