using System.Text;

namespace Wetware.Rpc.Tests.Streams;

/// <summary>upload.capnp, as store.c++ serves it. A handler that waits continues on the thread that ends its wait.</summary>
internal sealed class StoreServer : Store.IServer
{
    private readonly Lock _gate = new();
    private readonly StringBuilder _log = new();
    private readonly List<TaskCompletionSource> _waiting = [];

    /// <summary>What the uploads have done since the last call.</summary>
    public string TakeLog()
    {
        lock (_gate)
        {
            var lines = _log.ToString();
            _log.Clear();
            return lines;
        }
    }

    /// <summary>An upload that no call has opened.</summary>
    public Upload.IServer NewUpload(uint id = 0) => new UploadServer(this, id);

    /// <summary>Ends the waits that have begun.</summary>
    public void Proceed()
    {
        TaskCompletionSource[] waiting;
        lock (_gate)
        {
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        foreach (var waiter in waiting)
        {
            waiter.TrySetResult();
        }
    }

    public async ValueTask OpenAsync(CallContext<Store.OpenParams.Reader, Store.OpenResults.Builder> call)
    {
        var isPromise = call.Params.IsPromise;
        var opening = NewUploadAsync(call.Params.N, call.Params.Act, call.Params.Waits, isPromise ? default : call.Cancellation);
        using var upload = isPromise ? Capability.FromTask(opening) : await opening;
        call.Results.SetUpload(new(upload));
    }

    public ValueTask ProceedAsync(CallContext<Store.ProceedParams.Reader, Store.ProceedResults.Builder> call)
    {
        Proceed();
        return default;
    }

    public ValueTask LogAsync(CallContext<Store.LogParams.Reader, Store.LogResults.Builder> call)
    {
        call.Results.SetLines(TakeLog());
        return default;
    }

    private async Task<Capability> NewUploadAsync(uint n, Act act, bool waits, CancellationToken cancellation)
    {
        await PerformAsync(n, "open", n, act, waits, cancellation);
        return Capability.Serve(NewUpload(n));
    }

    private async Task PerformAsync(uint upload, string method, uint n, Act act, bool waits, CancellationToken cancellation)
    {
        var waiter = new TaskCompletionSource();
        lock (_gate)
        {
            Note(upload, method, n);
            if (waits)
            {
                _waiting.Add(waiter);
            }
        }

        if (waits)
        {
            using var registration = cancellation.Register(() => waiter.TrySetResult());
            await waiter.Task;
            if (cancellation.IsCancellationRequested)
            {
                Note(upload, "canceled", n);
                throw new OperationCanceledException(cancellation);
            }
        }

        if (act != Act.Succeed)
        {
            throw new RpcException((RpcErrorType)(act - 1), $"{method} {n} failed");
        }
    }

    private void Note(uint upload, string what, uint n)
    {
        lock (_gate)
        {
            _log.Append(FormattableString.Invariant($"{upload}: {what} {n}\n"));
        }
    }

    private sealed class UploadServer(StoreServer store, uint id) : Upload.IServer, IDisposable
    {
        private uint _chunks;

        public async ValueTask AppendAsync(CallContext<Upload.AppendParams.Reader, StreamResult.Builder> call)
        {
            await store.PerformAsync(id, "append", call.Params.N, call.Params.Act, call.Params.Waits, call.Cancellation);
            _chunks++;
        }

        public async ValueTask FinishAsync(CallContext<Upload.FinishParams.Reader, Upload.FinishResults.Builder> call)
        {
            call.Results.Chunks = _chunks;
            await store.PerformAsync(id, "finish", call.Params.N, call.Params.Act, call.Params.Waits, call.Cancellation);
        }

        public void Dispose() => store.Note(id, "released", _chunks);
    }
}
