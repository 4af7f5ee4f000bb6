using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Processes;

/// <summary>The standard streams of a process. Owns them.</summary>
internal sealed class ProcessStreams(Stream input, Stream output, Stream error) : IDisposable
{
    public Stream Input { get; } = input;

    public Stream Output { get; } = output;

    public Stream Error { get; } = error;

    /// <summary>The last bytes of the output; null if they are not kept.</summary>
    public OutputTail? Tail { get; init; }

    /// <summary>Creates the streams from the capabilities in an RPC message, and takes references of its own to them.</summary>
    public static ProcessStreams From(Stdio.Reader wire)
    {
        var (pump, tail) = (new OutputPump(), new OutputTail());
        return new(wire.Input.Capability.IsNull ? Stream.Null : new SourceStream(wire.Input.AddRef()), Sink(wire.Output), Sink(wire.Error))
        {
            Tail = tail,
        };

        Stream Sink(ByteSink.Client sink) => sink.Capability.IsNull ? Stream.Null : new SinkStream(sink.AddRef(), pump, tail);
    }

    /// <summary>Reports the end of the output, and waits until all of it has been received or is lost.</summary>
    public Task EndAsync() => Task.WhenAll(EndAsync(Output), EndAsync(Error));

    public void Dispose()
    {
        Input.Dispose();
        Output.Dispose();
        Error.Dispose();
    }

    private static Task EndAsync(Stream stream) => stream is SinkStream sink ? sink.EndAsync() : Task.CompletedTask;
}
