using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>Writes results to standard output, after the header of their format.</summary>
internal sealed class StreamSink : IResultSink
{
    private readonly ProgramOutput _output = new();

    public StreamSink(byte[] header) => _output.Write(header);

    public ulong Next => 0;

    public void Write(ulong offset, ReadOnlySpan<byte> bytes, ArchivedResponse? entry = null) => _output.Write(bytes);

    public void Flush() => _output.Flush();

    public void Finish() => Flush();

    public void Dispose() => _output.Dispose();
}
