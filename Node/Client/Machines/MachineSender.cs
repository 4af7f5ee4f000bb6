using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Batches the commands for one machine. A few lanes send one batch at a time each, with a command session and a number, so that a retry
/// takes effect once. Commands that arrive meanwhile share the next batch. Safe for concurrent use.
/// </summary>
internal sealed class MachineSender
{
    /// <summary>Batches in flight: one is synced while the other is replicated or answered.</summary>
    private const int Lanes = 2;

    /// <summary>Completed calls that are kept for reuse, about 100 bytes each.</summary>
    private const int IdleCallsMax = 8_192;

    private readonly MachineCalls _calls;
    private readonly Lock _gate = new();
    private readonly Queue<MachineBatch> _waiting = new();
    private readonly Stack<MachineBatch> _idleBatches = new();
    private readonly Stack<PendingCommand> _idleCalls = new();
    private readonly Stack<Lane> _idleLanes = new();

    // Invariant: null, or the last of the waiting batches.
    private MachineBatch? _open;

    public MachineSender(MachineCalls calls)
    {
        _calls = calls;
        for (var i = 0; i < Lanes; i++)
        {
            _idleLanes.Push(new Lane(this));
        }
    }

    /// <summary>Copies a command to the next batch.</summary>
    /// <exception cref="WetwareException">It is too large.</exception>
    public PendingCommand Add(ReadOnlySpan<byte> command, IBufferWriter<byte>? reply, CancellationToken cancellationToken)
    {
        PeerText.Require("a command", command.Length, ExceededLimit.Of(MachineLimits.CommandBytesMax));
        cancellationToken.ThrowIfCancellationRequested();
        PendingCommand? call;
        Lane? lane = null;
        lock (_gate)
        {
            if (_open?.HasRoomFor(command.Length) != true)
            {
                _waiting.Enqueue(_open = _idleBatches.TryPop(out var idle) ? idle : new());
                _idleLanes.TryPop(out lane);
            }

            call = _idleCalls.TryPop(out call) ? call : new(this);
            call.Begin(reply, cancellationToken);
            _open.Add(command, call);
        }

        if (lane is not null)
        {
            // On another thread, so that the callers which have just got their replies reach the same batch.
            ThreadPool.UnsafeQueueUserWorkItem(lane, preferLocal: false);
        }

        return call;
    }

    public void Return(PendingCommand call)
    {
        lock (_gate)
        {
            if (_idleCalls.Count < IdleCallsMax)
            {
                _idleCalls.Push(call);
            }
        }
    }

    /// <summary>Returns the next batch of a lane; null if the lane has become idle.</summary>
    private MachineBatch? Take(Lane lane, MachineBatch? done)
    {
        lock (_gate)
        {
            if (done is { IsSmall: true } && _idleBatches.Count <= Lanes)
            {
                done.Clear();
                _idleBatches.Push(done);
            }

            if (!_waiting.TryDequeue(out var batch))
            {
                _idleLanes.Push(lane);
            }

            _open = batch == _open ? null : _open;
            return batch;
        }
    }

    private sealed class Lane(MachineSender sender) : IThreadPoolWorkItem
    {
        private ulong _session;
        private ulong _number;

        public void Execute() => _ = RunAsync();

        private async Task RunAsync()
        {
            for (MachineBatch? batch = null; (batch = sender.Take(this, batch)) is not null; )
            {
                try
                {
                    Activity.Current = batch.Trace is { IsStopped: false } trace ? trace : null;
                    while (!batch.IsDone)
                    {
                        await SendAsync(batch).ConfigureAwait(false);
                    }
                }
                catch (Exception failure)
                {
                    // Whatever happens, the callers learn it, and the lane continues. An attempt may still read this batch.
                    batch.Fail(failure);
                    batch = null;
                }
            }
        }

        private async ValueTask SendAsync(MachineBatch batch)
        {
            var calls = sender._calls;
            if (_session == 0)
            {
                // If the outcome is unknown, a session may be opened twice. The unused one expires.
                var secret = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
                var open = new MachineRequest(MachineRequestKind.OpenSession, Number: secret).Encode();
                var (opened, _) = await calls.SendAsync(open, isStale: false, CancellationToken.None).ConfigureAwait(false);
                _session = BinaryPrimitives.ReadUInt64LittleEndian(opened.Span[1..]);
            }

            // Always the same place of the window, so that the session keeps only the last reply.
            _number += QueueLimits.SessionWindow;
            var (reply, isInDoubt) = await calls
                .SendAsync(batch.Request(_session, _number), isStale: false, CancellationToken.None)
                .ConfigureAwait(false);
            var status = (MachineStatus)reply.Span[0];
            _session = status is MachineStatus.SessionUnknown or MachineStatus.SessionStale ? 0 : _session;

            // An idle session ends. A batch that was sent once and refused had no effect, and can go in a new one.
            if ((status != MachineStatus.SessionUnknown || isInDoubt) && !batch.Answer(reply.Span[1..], calls))
            {
                throw calls.Failure(status);
            }
        }
    }
}
