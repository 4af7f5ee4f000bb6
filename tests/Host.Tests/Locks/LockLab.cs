using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Tests.Locks;

/// <summary>
/// The real <c>QueueMachine</c> on a fake clock, with clients whose connections can fail. Like a leader, it ticks when a key is due. Calls
/// return synchronously, so timers and renewals have run when <see cref="Advance"/> returns. Watchers continue on the thread pool.
/// </summary>
internal sealed class LockLab : IDisposable
{
    private readonly Lock _gate = new();
    private readonly QueueMachine _machine = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public FakeTimeProvider Time { get; } = new();

    /// <summary>The number of commands so far.</summary>
    public int Commits { get; private set; }

    private ulong Now => (ulong)Time.GetUtcNow().ToUnixTimeMilliseconds();

    public Connection Connect(TimeProvider? clock = null) => new(this, clock ?? Time);

    /// <summary>Moves the clock in steps of 100 ms.</summary>
    public void Advance(double seconds)
    {
        for (var step = 0; step < Math.Round(seconds * 10); step++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(100));
            lock (_gate)
            {
                if (_machine.NextDue is > 0 and var due && due <= Now)
                {
                    Apply(QueueCommand.Tick);
                }
            }
        }
    }

    public QueueReply Apply(QueueCommand command) => QueueCodec.DecodeReply(ApplyEncoded(command));

    public ReadOnlyMemory<byte> ApplyEncoded(QueueCommand command)
    {
        var (bytes, reply) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(command, 0, 0, bytes);
        var now = Now;
        lock (_gate)
        {
            _machine.Apply(_machine.Applied.Next, Math.Max(now, _machine.Clock), bytes.WrittenSpan, reply);
            Commits++;
            Signal();
        }

        return reply.WrittenMemory;
    }

    public QueueAnswer Ask(QueueQuery query)
    {
        var (bytes, answer) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(query, bytes);
        lock (_gate)
        {
            _machine.Query(bytes.WrittenSpan, answer);
        }

        return QueueCodec.DecodeAnswer(answer.WrittenMemory);
    }

    /// <summary>Waits for a condition on the queue state or on a connection.</summary>
    public async Task UntilAsync(Func<bool> holds, CancellationToken stop)
    {
        for (var changed = Volatile.Read(ref _changed); !holds(); changed = Volatile.Read(ref _changed))
        {
            await changed.Task.WaitAsync(stop);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _machine.Dispose();
        }
    }

    private void Signal() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>One client.</summary>
    internal sealed class Connection(LockLab lab, TimeProvider clock) : ILockKeys
    {
        private int _queries;
        private int _watches;

        public LockClient Locks => new(this, clock);

        /// <summary>Whether commands and queries fail without effect.</summary>
        public bool IsCut { get; set; }

        /// <summary>Whether commands take effect, but their replies are lost.</summary>
        public bool LosesReplies { get; set; }

        /// <summary>Replies are delivered only after this task.</summary>
        public Task Delivery { get; set; } = Task.CompletedTask;

        public int Queries => Volatile.Read(ref _queries);

        /// <summary>The number of watches that it has begun.</summary>
        public int Watches => Volatile.Read(ref _watches);

        public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken) =>
            QueueCodec.DecodeReply(await SendAsync(command, cancellationToken).ConfigureAwait(false));

        public async ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken) =>
            command.ReadReply(
                await SendAsync(command.Given ?? QueueCommand.Transact(command.Operations.ToArray()), cancellationToken)
                    .ConfigureAwait(false)
            );

        public ValueTask<ReadOnlyMemory<byte>> QueryAsync(
            GroupId group,
            ReadOnlyMemory<byte> query,
            PooledBuffer answer,
            CancellationToken stop
        )
        {
            RequireConnected();
            lock (lab._gate)
            {
                lab._machine.Query(query.Span, answer);
            }

            return new(answer.Written);
        }

        public async ValueTask<ReadOnlyMemory<byte>> SendAsync(QueueCommand command, CancellationToken cancellationToken)
        {
            RequireConnected();
            var reply = lab.ApplyEncoded(command);
            await Delivery.WaitAsync(cancellationToken).ConfigureAwait(false);
            return LosesReplies ? throw new WetwareException(FailureReason.OutcomeUnknown, "the reply was lost") : reply;
        }

        public async Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken)
        {
            RequireConnected();
            Interlocked.Increment(ref _queries);
            return await Task.FromResult(lab.Ask(query)).ConfigureAwait(false);
        }

        public async IAsyncEnumerable<KeyChange> WatchAsync(
            GroupId group,
            string prefix,
            ulong from,
            (ulong Token, ushort Ahead) window,
            [EnumeratorCancellation] CancellationToken cancellationToken
        )
        {
            Interlocked.Increment(ref _watches);
            lab.Signal();
            while (true)
            {
                var query = QueueQuery.Changes(Encoding.UTF8.GetBytes(prefix), from) with { Window = window };
                await lab.UntilAsync(() => lab.Ask(query) is not { Status: QueueStatus.Ok, Keys.Count: 0 }, cancellationToken);
                var answer = lab.Ask(query);
                if (answer.Status == QueueStatus.Compacted)
                {
                    yield return new KeyChange(KeyChangeKind.Reset, "", default, 0);
                }

                from = answer.Revision;
                foreach (var key in answer.Keys)
                {
                    var kind = key.IsDeleted ? KeyChangeKind.Deleted : KeyChangeKind.Put;
                    yield return new KeyChange(kind, Encoding.UTF8.GetString(key.Key.Span), key.Value, key.Revision);
                }
            }
        }

        private void RequireConnected()
        {
            if (IsCut)
            {
                throw new WetwareException(FailureReason.Unavailable, "no node answers");
            }
        }
    }
}
