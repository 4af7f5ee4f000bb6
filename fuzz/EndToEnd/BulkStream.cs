using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// Publishes batches so large that the nodes keep the payloads in the Raft log's segment files, and consumes some of the messages. The
/// content of a message follows from its number, so each replica can be checked. Invariant: a message whose publish has succeeded, and that
/// no consumer has tried to ack, is in the queue exactly once.
/// </summary>
internal sealed class BulkStream
{
    public const string Name = "bulk";

    private const int BatchCount = 64;
    private const int PayloadBytes = 256;

    private readonly HashSet<int> _expected = [];
    private readonly HashSet<int> _acked = [];
    private int _next;

    /// <summary>Publishes a batch. One that fails may have been published.</summary>
    public async Task PublishAsync(MessageQueue queue)
    {
        var numbers = Enumerable.Range(_next, BatchCount).ToArray();
        _next += BatchCount;
        await queue.PublishBatchAsync([.. numbers.Select(static number => (ReadOnlyMemory<byte>)PayloadOf(number))]);
        _expected.UnionWith(numbers);
    }

    /// <summary>Acks consecutive messages concurrently, so that the acks can be merged into ranges.</summary>
    public async Task ConsumeAsync(MessageQueue queue, CancellationToken stop)
    {
        var acks = new List<Task>();
        try
        {
            await foreach (var lease in queue.ConsumeAsync(new() { Prefetch = BatchCount }, stop).Take(BatchCount))
            {
                acks.Add(AckAsync(lease, NumberOf(lease.Payload.Span)));
            }
        }
        finally
        {
            await Task.WhenAll(acks);
        }
    }

    /// <summary>Publishes and consumes in turns for the duration, and ignores calls that fail.</summary>
    public async Task RunAsync(MessageQueue queue, TimeSpan duration)
    {
        using var stop = new CancellationTokenSource(duration);
        for (var turn = 1; !stop.IsCancellationRequested; turn++)
        {
            try
            {
                await Task.Delay(700, stop.Token);
                await (turn % 4 == 0 ? ConsumeAsync(queue, stop.Token) : PublishAsync(queue));
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                // The call may or may not have taken effect. The audit accepts both outcomes.
            }
        }
    }

    /// <summary>Reads all messages from the replica of a session's node.</summary>
    /// <returns>The number of messages.</returns>
    public async Task<int> AuditAsync(WetwareSession session)
    {
        var found = new HashSet<int>();
        await foreach (var message in (await session.Queues.FindAsync(Name)).ScanAsync())
        {
            var number = NumberOf(message.Payload.Span);
            Violation.Unless(found.Add(number) && !_acked.Contains(number), $"bulk message {number} is stored twice, or after its ack");
        }

        Violation.Unless(found.IsSupersetOf(_expected), $"{_expected.Except(found).Count()} bulk messages are lost");
        return found.Count;
    }

    private static byte[] PayloadOf(int number)
    {
        var payload = new byte[PayloadBytes];
        new Prng((ulong)number).Fill(payload);
        BitConverter.TryWriteBytes(payload, number);
        return payload;
    }

    private static int NumberOf(ReadOnlySpan<byte> payload)
    {
        var number = BitConverter.ToInt32(payload);
        Violation.Unless(payload.SequenceEqual(PayloadOf(number)), $"bulk message {number} has other bytes than were published");
        return number;
    }

    private async Task AckAsync(Lease lease, int number)
    {
        await using (lease)
        {
            _expected.Remove(number);
            await lease.AckAsync();
            _acked.Add(number);
        }
    }
}
