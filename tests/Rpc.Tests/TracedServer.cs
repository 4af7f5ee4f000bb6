using System.Diagnostics;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>Records the activities of its calls and their contexts.</summary>
internal sealed class TracedServer : Bench.IServer
{
    /// <summary>The span in which a call started.</summary>
    public Activity? Began { get; private set; }

    /// <summary>The span in which a call continued after it had waited.</summary>
    public Activity? WentOn { get; private set; }

    /// <summary>The context of the last call.</summary>
    public TraceContext? Carried { get; private set; }

    // Ends at once, without the state that an async method would restore.
    public ValueTask PingAsync(CallContext<Bench.PingParams.Reader, Bench.PingResults.Builder> call)
    {
        Began = Activity.Current;
        Carried = call.Untyped.Trace;
        call.Results.X = call.Params.X;
        return default;
    }

    public async ValueTask EchoAsync(CallContext<Bench.EchoParams.Reader, Bench.EchoResults.Builder> call)
    {
        Began = Activity.Current;
        Carried = call.Untyped.Trace;
        await Task.Yield();
        WentOn = Activity.Current;
        call.Results.SetData(call.Params.Data.Span);
    }
}
