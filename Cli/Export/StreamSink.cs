using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>Writes results to standard output, after the header of their format.</summary>
internal sealed class StreamSink : IResultSink
{
    public StreamSink(byte[] header) => Write(0, header);

    public ulong Next => 0;

    public void Write(ulong offset, ReadOnlySpan<byte> bytes, ArchivedResponse? entry = null)
    {
        if (!ProgramOutput.TryWriteRaw(bytes))
        {
            throw new BrokenPipeException();
        }
    }

    public void Flush() { }

    public void Finish() { }

    public void Dispose() { }
}
