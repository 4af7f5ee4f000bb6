using System.Buffers;
using Wetware.Core;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

/// <summary>The driver through its public API, with real threads, folders and sockets.</summary>
public class RaftMemberTests
{
    private static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(100);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_member_proposes_and_reads_and_all_start_again_from_their_snapshots()
    {
        await using var group = new RealGroup(3) { Configure = options => options with { SnapshotEvery = 4 } };
        await group.StartAllAsync();
        for (var value = 1; value <= 12; value++)
        {
            Assert.Equal(value - 1, await group.SwapAsync(value % 3, value, extraBytes: value == 5 ? (4 << 20) - 9 : 0));
            Assert.Equal(value, await group.ReadAsync((value + 1) % 3));
        }

        Assert.Equal(group.Addresses.Order(StringComparer.Ordinal), group.Members[1].Members);
        await Task.WhenAll(group.Members.Select(member => member.DisposeAsync().AsTask()));
        await Task.WhenAll(group.Members.Select(member => member.Completion));
        await group.StartAllAsync();
        Assert.All(group.Machines, machine => Assert.Equal(1, machine.Loads));
        Assert.Equal(12, await group.ReadAsync(0));
        Assert.DoesNotContain(group.Errors, error => error.InnerException is not EndOfStreamException);
    }

    [Fact]
    public async Task A_stopping_leader_finishes_its_calls_in_order_and_the_others_go_on()
    {
        await using var group = new RealGroup(3) { Configure = options => options with { ElectionTimeout = TimeSpan.FromSeconds(3) } };
        await group.StartAllAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(group.ReadAsync));
        var leader = Array.IndexOf(group.Addresses, group.Members[0].Leader);
        var calls = Enumerable.Range(1, 500).Select(value => group.SwapAsync(leader, value)).ToArray();
        await group.Members[leader].DisposeAsync();
        Assert.Equal(Enumerable.Range(0, 500).Select(value => (long)value), await Task.WhenAll(calls));
        Assert.Equal(500, await group.SwapAsync((leader + 1) % 3, 501));
        Assert.Equal(FailureReason.Closed, (await Assert.ThrowsAsync<WetwareException>(() => group.SwapAsync(leader, 502))).Reason);
    }

    [Fact]
    public async Task A_member_is_added_and_the_first_is_removed()
    {
        await using var group = new RealGroup(1, others: 1);
        await group.StartAllAsync();
        await group.SwapAsync(0, 7);
        await group.Members[0].AddMemberAsync($" {group.Addresses[1]} ", Stop);
        await group.Members[1].RemoveMemberAsync(group.Addresses[0], Stop);
        var unknown = await Assert.ThrowsAsync<WetwareException>(() => group.Members[1].RemoveMemberAsync(group.Addresses[0], Stop));
        Assert.Equal(FailureReason.NotFound, unknown.Reason);
        await group.Members[0].DisposeAsync();
        Assert.Equal(7, await group.SwapAsync(1, 8));
        Assert.Equal([group.Addresses[1]], group.Members[1].Members);
    }

    [Fact]
    public async Task A_call_that_times_out_says_what_it_has_waited_for()
    {
        await using var group = new RealGroup(2) { Configure = options => options with { Timeout = s_short } };
        await group.StartAsync(0);
        var failure = await Assert.ThrowsAsync<WetwareException>(() => group.SwapAsync(0, 1));
        Assert.Equal(FailureReason.TimedOut, failure.Reason);
        Assert.StartsWith(
            $"the request was dropped: this member has no group yet: a new group needs all its members once, and {group.Addresses[1]} does not",
            failure.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_call_ends_although_the_machine_hangs()
    {
        await using var group = new RealGroup(1) { Configure = options => options with { Timeout = TimeSpan.FromSeconds(1) } };
        using var gate = new ManualResetEventSlim();
        var member = group.Members[0] = await RaftMember.StartAsync(
            new Scripted { OnApply = () => gate.Wait(Stop) },
            group.Options(0),
            Stop
        );
        await Eventually.TrueAsync(() => member.Leader is not null);
        var first = await Eventually.ReturnsAsync(
            () => Assert.ThrowsAsync<WetwareException>(() => member.ProposeAsync([1], Stop).AsTask()),
            failure => failure.Reason == FailureReason.OutcomeUnknown
        );
        Assert.StartsWith("the request may or may not take effect", first.Message, StringComparison.Ordinal);
        await Eventually.ReturnsAsync(
            () => Assert.ThrowsAsync<WetwareException>(() => member.ProposeAsync([2], Stop).AsTask()),
            failure => failure is { Reason: FailureReason.TimedOut } && failure.Message.Contains("hangs", StringComparison.Ordinal)
        );
        gate.Set();
    }

    [Fact]
    public async Task A_canceled_call_that_has_not_left_has_no_effect()
    {
        await using var group = new RealGroup(2);
        await group.StartAsync(0);
        using var cancellation = new CancellationTokenSource();
        var canceled = group.Members[0].ProposeAsync(Ledger.Command(0, 1), cancellation.Token).AsTask();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await group.StartAsync(1);
        Assert.Equal(0, await group.SwapAsync(0, 2));
    }

    [Fact]
    public async Task Too_large_and_too_many_commands_are_dropped()
    {
        await using var group = new RealGroup(2);
        var member = await group.StartAsync(0);
        var large = await Assert.ThrowsAsync<WetwareException>(() => member.ProposeAsync(new byte[(4 << 20) + 1], Stop).AsTask());
        Assert.Equal(FailureReason.TooLarge, large.Reason);

        var command = new byte[4 << 20];
        var waiting = Enumerable.Range(0, 64).Select(_ => member.ProposeAsync(command, Stop).AsTask()).ToArray();
        Assert.Equal(FailureReason.Exhausted, (await Assert.ThrowsAsync<WetwareException>(() => group.SwapAsync(0, 1))).Reason);
        await member.DisposeAsync();
        foreach (var call in waiting)
        {
            Assert.Equal(FailureReason.Unavailable, (await Assert.ThrowsAsync<WetwareException>(() => call)).Reason);
        }
    }

    [Fact]
    public async Task The_exception_of_a_read_goes_to_its_caller_only()
    {
        await using var group = new RealGroup(1);
        var member = await group.StartAsync(0);
        await Assert.ThrowsAsync<KeyNotFoundException>(() => member.ReadAsync<int>(() => throw new KeyNotFoundException(), Stop).AsTask());
        Assert.Equal(0, await group.SwapAsync(0, 1));
    }

    [Theory]
    [InlineData("Apply")]
    [InlineData("Save")]
    public async Task An_exception_of_the_machine_stops_the_member_and_a_corrected_machine_gets_the_command(string method)
    {
        await using var group = new RealGroup(1) { Configure = options => options with { SnapshotEvery = 2 } };
        var faulty = new Scripted();
        static void Fail() => throw new FormatException("a bug");
        faulty.OnApply = method == "Apply" ? Fail : () => faulty.OnSave = Fail;
        var member = group.Members[0] = await RaftMember.StartAsync(faulty, group.Options(0), Stop);
        var call = member.ProposeAsync([1], Stop).AsTask();
        var failure = await Assert.ThrowsAsync<WetwareException>(() => member.Completion);
        Assert.Contains($"{method} has failed", failure.Message, StringComparison.Ordinal);
        Assert.IsType<FormatException>(failure.InnerException);
        await group.ReportedAsync("a bug");
        Assert.Equal(
            method == "Apply" ? FailureReason.OutcomeUnknown : null,
            ((WetwareException?)await Record.ExceptionAsync(() => call))?.Reason
        );

        await member.DisposeAsync();
        var corrected = new Scripted();
        member = group.Members[0] = await RaftMember.StartAsync(corrected, group.Options(0), Stop);
        Assert.Equal(1, await member.ReadAsync(() => corrected.Count, Stop));
    }

    [Fact]
    public async Task A_flipped_bit_in_the_last_command_before_a_stop_is_corrected()
    {
        const long Value = 0x1122_3344_5566_7788;
        await using var group = new RealGroup(1);
        await group.StartAsync(0);
        await group.SwapAsync(0, Value);
        await group.Members[0].DisposeAsync();
        var segment = Directory.GetFiles(group.Options(0).Folder, "*.log").Min(StringComparer.Ordinal)!;
        var bytes = await File.ReadAllBytesAsync(segment, Stop);
        bytes[bytes.AsSpan().IndexOf(BitConverter.GetBytes(Value))] ^= 1;
        await File.WriteAllBytesAsync(segment, bytes, Stop);

        await group.StartAsync(0);
        Assert.Equal(Value, await group.ReadAsync(0));
        await group.ReportedAsync("a flipped bit was corrected");
    }

    [Fact]
    public async Task A_folder_and_a_port_serve_one_member()
    {
        await using var group = new RealGroup(1, others: 1);
        await group.StartAsync(0);
        var other = group.Options(1) with { Folder = group.Options(0).Folder };
        await RefusedAsync(other, "in use by another process");
        await RefusedAsync(group.Options(0) with { Folder = group.Options(1).Folder }, "cannot listen at");
        await group.Members[0].DisposeAsync();
        await RefusedAsync(other, "the Address with which it was created");
        await RefusedAsync(other with { Folder = Path.Combine(other.Folder, "identity") }, "cannot use the folder");
    }

    [Theory]
    [InlineData("127.0.0.1", "", "no host:port")]
    [InlineData("0.0.0.0:7000", "", "no host:port")]
    [InlineData("127.0.0.1:0", "", "no host:port")]
    [InlineData("", "", "visible ASCII")]
    [InlineData("127.0.0.1:7000", "127.0.0.1:7001", "must contain the Address")]
    [InlineData("localhost:7000", "LOCALHOST:7000, localhost:7000", "twice")]
    public Task Wrong_addresses_are_refused(string address, string members, string text) =>
        RefusedAsync(
            new()
            {
                Folder = "unused",
                Address = address,
                Members = members.Split(',', StringSplitOptions.RemoveEmptyEntries),
            },
            text
        );

    private static async Task RefusedAsync(RaftMemberOptions options, string text)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => RaftMember.StartAsync(new Scripted(), options, Stop));
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
    }

    private sealed class Scripted : IStateMachine
    {
        public Action? OnApply { get; set; }

        public Action? OnSave { get; set; }

        public int Count { get; private set; }

        public void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            OnApply?.Invoke();
            Count++;
        }

        public void Save(Stream output)
        {
            OnSave?.Invoke();
            output.WriteByte((byte)Count);
        }

        public void Load(Stream input) => Count = input.ReadByte();
    }
}
