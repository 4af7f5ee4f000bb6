using Wetware.Rpc;

namespace Wetware.Fuzz.Schedules;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>An RPC server that records pings in their order of arrival: its own, and those of the objects that it returns.</summary>
internal sealed class Node : Bench.IServer
{
    private readonly List<ulong> _pings;
    private readonly bool _isSlow;

    /// <summary>Creates a server.</summary>
    /// <param name="isSlow">Whether it returns other objects later, on another thread.</param>
    public Node(bool isSlow)
        : this([], isSlow) { }

    private Node(List<ulong> pings, bool isSlow) => (_pings, _isSlow) = (pings, isSlow);

    /// <summary>What the pings carried.</summary>
    public IReadOnlyList<ulong> Pings => _pings;

    public ValueTask PingAsync(CallContext<Bench.PingParams.Reader, Bench.PingResults.Builder> call)
    {
        _pings.Add(call.Params.X);
        call.Results.X = call.Params.X;
        return default;
    }

    public async ValueTask NextAsync(CallContext<Bench.NextParams.Reader, Bench.NextResults.Builder> call)
    {
        if (_isSlow)
        {
            await Task.Yield();
        }

        using var node = Bench.Client.Serve(new Node(_pings, _isSlow));
        call.Results.SetNode(node);
    }

    public ValueTask WriteAsync(CallContext<Bench.WriteParams.Reader, StreamResult.Builder> call) => default;

    public ValueTask DoneAsync(CallContext<Bench.DoneParams.Reader, Bench.DoneResults.Builder> call) => default;

    public ValueTask EchoAsync(CallContext<Bench.EchoParams.Reader, Bench.EchoResults.Builder> call) => default;

    public ValueTask PutAsync(CallContext<Bench.PutParams.Reader, Bench.PutResults.Builder> call) => default;
}
