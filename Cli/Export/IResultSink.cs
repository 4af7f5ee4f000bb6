using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>The place to which results are exported.</summary>
internal interface IResultSink : IDisposable
{
    /// <summary>The offset at which an earlier export stopped; 0 if there was none.</summary>
    ulong Next { get; }

    /// <summary>Takes the bytes of the result at an offset, and its entry for the index if it is part of an archive.</summary>
    void Write(ulong offset, ReadOnlySpan<byte> bytes, ArchivedResponse? entry = null);

    /// <summary>Makes everything written so far visible to readers. Called when no further results are available for the moment.</summary>
    void Flush();

    /// <summary>Completes the export, also one that was interrupted.</summary>
    void Finish();
}
