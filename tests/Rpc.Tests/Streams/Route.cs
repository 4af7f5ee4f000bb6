namespace Wetware.Rpc.Tests.Streams;

/// <summary>One of the ways on which a caller's references can reach an upload.</summary>
internal sealed class Route : IAsyncDisposable
{
    private readonly List<IDisposable> _held = [];
    private readonly List<RpcConnection> _connections = [];
    private Action? _resolve;
    private Func<Task<Upload.Client>>? _resolved;

    public Route(string hops)
    {
        var target = Hold(Capability.Serve(Store.NewUpload()));
        foreach (var hop in hops.Split(' ').Reverse())
        {
            target = Hop(hop, target);
        }

        Upload = new(target);
    }

    /// <summary>The hops from the caller to the upload. A promise among them is open until <see cref="ResolveAsync"/>.</summary>
    public static TheoryData<string> All =>
        [
            "local",
            "remote",
            "promise",
            "promise remote",
            "remote promise",
            "pipeline",
            "pipeline remote",
            "remote-pipeline",
            "remote-pipeline remote",
            "remote remote",
            "revocable",
            "revocable remote",
            "remote revocable",
            "interceptor",
            "interceptor remote",
            "remote interceptor",
            "reconnecting remote",
            "remote revocable remote interceptor",
        ];

    public StoreServer Store { get; } = new();

    public Upload.Client Upload { get; }

    /// <summary>Resolves the route's promise, if it has one.</summary>
    /// <returns>The reference in the results, if the caller has called the pipeline so far; otherwise <see cref="Upload"/>.</returns>
    public Task<Upload.Client> ResolveAsync()
    {
        Interlocked.Exchange(ref _resolve, null)?.Invoke();
        return _resolved?.Invoke() ?? Task.FromResult(Upload);
    }

    /// <summary>A reference of a new peer to an object.</summary>
    public Capability Connect(Capability target, RpcOptions? serving = null)
    {
        var (one, other) = Transport.Transports.InMemory();
        _connections.Add(RpcConnection.Start(other, (serving ?? RpcOptions.Default) with { Bootstrap = target }));
        _connections.Add(RpcConnection.Start(one));
        return Hold(_connections[^1].Bootstrap<Upload.Client>().Capability);
    }

    public async ValueTask DisposeAsync()
    {
        _held.ForEach(static held => held.Dispose());
        foreach (var connection in _connections)
        {
            await connection.DisposeAsync();
        }
    }

    private Capability Hop(string hop, Capability target)
    {
        switch (hop)
        {
            case "local":
                return target;
            case "remote":
                return Connect(target);
            case "revocable":
                return Hold(new RevocableCapability(target)).Capability;
            case "interceptor":
                return Hold(new Upload.Client(target).Intercept(static (_, next) => next()).Capability);
            case "reconnecting":
                return Hold(new ReconnectingCapability(() => Task.FromResult(target.AddRef()))).Capability;
            case "promise":
                var promise = Hold(new CapabilityPromise());
                _resolve = () => promise.Resolve(target);
                return promise.Capability;
            default:
                var opener = new Opener(target);
                var store = Hold(Capability.Serve(opener));
                var answer = Hold(new Store.Client(hop == "pipeline" ? store : Connect(store)).Open(0, Act.Succeed, true, false));
                _resolve = opener.Go.SetResult;
                _resolved = async () => (await answer).Upload;
                return answer.Pipeline.Upload.Capability;
        }
    }

    private T Hold<T>(T held)
        where T : IDisposable
    {
        _held.Add(held);
        return held;
    }

    private sealed class Opener(Capability upload) : Store.IServer
    {
        public TaskCompletionSource Go { get; } = new();

        public async ValueTask OpenAsync(CallContext<Store.OpenParams.Reader, Store.OpenResults.Builder> call)
        {
            await Go.Task;
            call.Results.SetUpload(new(upload));
        }
    }
}
