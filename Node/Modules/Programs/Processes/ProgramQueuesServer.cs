using System.Diagnostics.CodeAnalysis;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Kind = Wetware.Protocol.Wire.ProgramQueues.Kind;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Runs the client library for a program, on the program's own capability for the queues. So the library inside the WebAssembly program
/// needs no retries, detection of duplicates or lease renewals. It serves one call at a time.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It ends with its program, and not with the last reference to it.")]
internal sealed class ProgramQueuesServer : ProgramQueues.IServer
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly CancellationTokenSource _ended = new();
    private readonly Dictionary<string, MessageQueue> _known = [with(StringComparer.Ordinal)];
    private readonly ProgramLeases _leases = new();
    private readonly HeldSession _held;
    private readonly WetwareSession _session;

    public ProgramQueuesServer(HeldSession session)
    {
        _held = HeldSession.Make(wire => new WetwareSession(session).Write(wire, [ServiceNames.Queues]));
        _session = new WetwareSession(_held);
    }

    public ValueTask CreateAsync(CallContext<ProgramQueues.CreateParams.Reader, ProgramQueues.CreateResults.Builder> call) =>
        WithPermitAsync(
            async stop =>
            {
                var name = NameOf(call.Params.Queue);
                var queue = await _session.Queues.OpenAsync(name, new QueueOptions(Dedupe: call.Params.Dedupe), stop).ConfigureAwait(false);

                // Opening may return a cached handle of a queue that was deleted since. Binding it creates the queue again.
                await queue.BindAsync(stop).ConfigureAwait(false);
                _known.Remove(name);
            },
            call.Cancellation
        );

    public ValueTask CountAsync(CallContext<ProgramQueues.CountParams.Reader, ProgramQueues.CountResults.Builder> call) =>
        WithPermitAsync(
            async stop =>
            {
                var queue = await FindAsync(NameOf(call.Params.Queue), stop).ConfigureAwait(false);
                var stats = await queue.StatsAsync(stop).ConfigureAwait(false);
                call.Results.Open = stats.Open;
            },
            call.Cancellation
        );

    public ValueTask LeaseAsync(CallContext<ProgramQueues.LeaseParams.Reader, ProgramQueues.LeaseResults.Builder> call) =>
        WithPermitAsync(
            async stop =>
            {
                var queue = await FindAsync(NameOf(call.Params.Queue), stop).ConfigureAwait(false);
                var wait = TimeSpan.FromMilliseconds(Math.Min(call.Params.Milliseconds, int.MaxValue));
                if (await _leases.TakeAsync(queue, wait, stop).ConfigureAwait(false) is var (number, lease))
                {
                    call.Results.Lease = number;
                    call.Results.Attempts = lease.Attempts;
                    call.Results.SetPayload(lease.Payload.Span);
                }
            },
            call.Cancellation
        );

    public ValueTask CommitAsync(CallContext<ProgramQueues.CommitParams.Reader, ProgramQueues.CommitResults.Builder> call) =>
        WithPermitAsync(
            async stop =>
            {
                var operations = call.Params.Operations;
                PeerText.Require("a transaction's number of operations", operations.Count, ExceededLimit.Of(QueueLimits.OperationsMax));
                var isCommitted = await TryCommitAsync([.. Enumerable.Range(0, operations.Count).Select(i => operations[i])], stop)
                    .ConfigureAwait(false);
                call.Results.IsCommitted = isCommitted;
            },
            call.Cancellation
        );

    public ValueTask GetAsync(CallContext<ProgramQueues.GetParams.Reader, ProgramQueues.GetResults.Builder> call) =>
        WithPermitAsync(
            async stop =>
            {
                if (await _session.Keys.GetAsync(NameOf(call.Params.Key), stop).ConfigureAwait(false) is { } entry)
                {
                    call.Results.Revision = entry.Revision;
                    call.Results.SetValue(entry.Value.Span);
                }
            },
            call.Cancellation
        );

    /// <summary>
    /// Cancels all current and future calls, and gives the program's leased messages back to their queues. Call it only once.
    /// </summary>
    public async Task EndAsync()
    {
        using var held = _held;
        await _ended.CancelAsync().ConfigureAwait(false);
        await _gate.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        await _leases.DisposeAsync().ConfigureAwait(false);
    }

    private static string NameOf(Capnp.TextReader wire) =>
        PeerText.Read(wire) is { Length: > 0 } name
            ? name
            : throw new WetwareException(FailureReason.Invalid, "the name of a queue or key is empty");

    private async ValueTask WithPermitAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ended.Token);
        await _gate.WaitAsync(stop.Token).ConfigureAwait(false);
        try
        {
            await work(stop.Token).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            // A queue was deleted. The handles are forgotten, because a new queue may get its name.
            _known.Clear();
            throw;
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task<MessageQueue> FindAsync(string name, CancellationToken stop)
    {
        if (_known.Count > QueueLimits.QueuesMax)
        {
            _known.Clear();
        }

        return _known[name] = _known.GetValueOrDefault(name) ?? await _session.Queues.FindAsync(name, stop).ConfigureAwait(false);
    }

    private async Task<bool> TryCommitAsync(ProgramQueues.Operation.Reader[] operations, CancellationToken stop)
    {
        var leases = Array.ConvertAll(operations, one => one.Kind is Kind.Ack or Kind.Nack ? _leases.Remove(one.Number) : null);
        try
        {
            var bytes = operations.Sum(static one => (long)one.Key.Span.Length + one.Value.Span.Length);
            PeerText.Require("a transaction", bytes, ExceededLimit.Of(QueueLimits.CommandBytesMax));
            var transaction = _session.Queues.Transaction();
            foreach (var (operation, lease) in operations.Zip(leases))
            {
                var queue = operation.Kind == Kind.Publish ? await FindAsync(NameOf(operation.Name), stop).ConfigureAwait(false) : null;
                Add(transaction, operation, queue, lease);
            }

            await transaction.CommitAsync(stop).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            return false;
        }
        finally
        {
            await Task.WhenAll(leases.OfType<Lease>().Select(static lease => lease.DisposeAsync().AsTask())).ConfigureAwait(false);
        }
    }

    /// <summary>Adds an operation to a transaction. Its bytes are copied, because the command can outlive a cancelled call.</summary>
    private static void Add(QueueTransaction transaction, ProgramQueues.Operation.Reader one, MessageQueue? queue, Lease? lease)
    {
        var time = TimeSpan.FromMilliseconds(one.Milliseconds);
        var options = one.HasKey ? new PublishOptions { Key = one.Key.Span.ToArray() } : default;
        _ = one.Kind switch
        {
            Kind.Publish => transaction.Publish(queue!, one.Value.Span.ToArray(), options with { Delay = time }),
            Kind.Ack when lease is not null => transaction.Ack(lease),
            Kind.Nack when lease is not null => transaction.Nack(lease, time),
            Kind.Ack or Kind.Nack => throw new WetwareException(FailureReason.Invalid, $"the program does not hold lease {one.Number}"),
            Kind.Put => transaction.Put(NameOf(one.Name), one.Value.Span.ToArray(), time),
            Kind.Delete => transaction.Delete(NameOf(one.Name)),
            Kind.Expect => transaction.Expect(NameOf(one.Name), one.Number),
            _ => throw new WetwareException(FailureReason.Unsupported, $"this node does not know operation {one.Kind}"),
        };
    }
}
