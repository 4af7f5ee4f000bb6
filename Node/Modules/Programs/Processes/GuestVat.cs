using System.Diagnostics;
using System.IO.Pipelines;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The node's end of the Cap'n Proto RPC connection over a WebAssembly program's socket. It answers the program's calls. Disposing it
/// cancels all calls in progress and releases the program's references.
/// </summary>
internal sealed class GuestVat : IDisposable
{
    // The most bytes in flight in each direction of the socket. Beyond it, the writer waits.
    private const int PipeBytesMax = 256 << 10;

    // The limits on the memory that a program's calls can make the node use. They still let the program send large bytecode, to start a
    // child.
    private static readonly RpcOptions s_options = RpcOptions.Inline with
    {
        InboundCallBytesMax = 4 << 20,
        WaitingCallBytesMax = 64 << 20,
        SendQueueBytesMax = 64 << 20,
        PeerCallsMax = 4096,
        RelaysDisconnects = true,

        // A program answers nothing while it computes.
        SilenceMax = null,
    };

    private readonly RpcConnection _connection;
    private readonly Action _end;

    public GuestVat(BootContextServer context, MemoryQuota memory, Action<string, Exception>? onError)
    {
        _end = context.End;
        var pipes = new PipeOptions(
            pauseWriterThreshold: PipeBytesMax,
            resumeWriterThreshold: PipeBytesMax / 2,
            useSynchronizationContext: false
        );
        var toGuest = new Pipe(pipes);
        var fromGuest = new Pipe(pipes);
        Socket = new PipeSocket(toGuest.Reader, fromGuest.Writer);
        using var bootstrap = BootContext.Client.Serve(context).Capability;
        _connection = RpcConnection.Start(
            Transports.FromPipe(new Ends(fromGuest.Reader, toGuest.Writer), "guest"),
            s_options with
            {
                Bootstrap = bootstrap,
                Memory = memory,
                OnError = onError,
                Origin = Activity.Current,
            }
        );
    }

    /// <summary>The end of the connection that the program reads and writes.</summary>
    public IGuestSocket Socket { get; }

    public void Dispose()
    {
        _connection.Dispose();
        _end();
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
