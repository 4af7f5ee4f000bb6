using System.Buffers;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Tests.Queues;

public class CommandSenderTests
{
    /// <summary>The node that had the command is lost, and no other one can be reached.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_attempt_after_one_in_doubt_does_not_prove_that_nothing_happened(bool isDisposed)
    {
        var attempts = 0;
        var sender = WithSession(_ =>
            attempts++ == 0 ? Task.FromResult(Outcome.Unknown("the node is lost"))
            : isDisposed ? throw new ObjectDisposedException(null, "the node has stopped")
            : throw new WetwareException(FailureReason.Unavailable, "there is no other node")
        );
        var failure = await Assert.ThrowsAsync<WetwareException>(async () =>
            await sender.ExecuteAsync(QueueCommand.Tick, TestContext.Current.CancellationToken)
        );
        Assert.Equal(FailureReason.OutcomeUnknown, failure.Reason);
        Assert.Equal(2, attempts);
    }

    [Fact]
    public async Task An_attempt_without_an_answer_does_not_outlive_the_deadline()
    {
        var sender = WithSession(static _ => new TaskCompletionSource<Outcome>().Task, TimeSpan.FromMilliseconds(10));
        var cancellation = TestContext.Current.CancellationToken;
        var call = sender.ExecuteAsync(QueueCommand.Tick, cancellation).AsTask().WaitAsync(TimeSpan.FromMinutes(1), cancellation);
        Assert.Equal(FailureReason.OutcomeUnknown, (await Assert.ThrowsAsync<WetwareException>(() => call)).Reason);
    }

    /// <summary>Another member may take over from one whose disk is full. If none does, the caller learns the reason soon.</summary>
    [Fact]
    public async Task A_command_that_a_full_disk_refuses_is_sent_again_for_a_moment()
    {
        var attempts = 0;
        var sender = ScriptedTarget.Sender(_ =>
        {
            attempts++;
            return Task.FromResult(Outcome.Refused("no space is left"));
        });
        var failure = await Assert.ThrowsAsync<WetwareException>(async () =>
            await sender.ExecuteAsync(QueueCommand.Tick, TestContext.Current.CancellationToken)
        );
        Assert.Equal((FailureReason.Storage, "no space is left"), (failure.Reason, failure.Message));
        Assert.True(attempts > 1);
    }

    [Fact]
    public async Task A_command_whose_session_could_not_be_opened_had_no_effect()
    {
        var sender = ScriptedTarget.Sender(static _ => Task.FromResult(Outcome.Unknown("the node is lost")), TimeSpan.Zero);
        var failure = await Assert.ThrowsAsync<WetwareException>(async () =>
            await sender.ExecuteAsync(QueueCommand.Tick, TestContext.Current.CancellationToken)
        );
        Assert.Equal(FailureReason.Unavailable, failure.Reason);
    }

    /// <summary>A sender whose first request, which opens its session, succeeds.</summary>
    private static QueueSender WithSession(Func<ReadOnlyMemory<byte>, Task<Outcome>> propose, TimeSpan? outageMax = null)
    {
        var isOpen = false;
        return ScriptedTarget.Sender(command => Interlocked.Exchange(ref isOpen, true) ? propose(command) : Open(command), outageMax);

        static Task<Outcome> Open(ReadOnlyMemory<byte> command)
        {
            using var machine = new QueueMachine();
            var reply = new ArrayBufferWriter<byte>();
            machine.Apply(new(1), time: 1, command.Span, reply);
            return Task.FromResult(Outcome.Committed(new(1), reply.WrittenMemory));
        }
    }
}
