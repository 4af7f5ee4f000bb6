using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Consensus.Links;

namespace Wetware.Host.Tests.Consensus;

public class DuplicateMemberDetectorTests
{
    private static readonly NodeId s_member = new(7);
    private static readonly ServerId s_older = ServerId.Create(DateTimeOffset.UnixEpoch.AddHours(1), ulong.MaxValue);
    private static readonly ServerId s_younger = ServerId.Create(DateTimeOffset.UnixEpoch.AddHours(2), 0);
    private readonly FakeTimeProvider _time = new();
    private readonly DuplicateMemberDetector _runs;

    public DuplicateMemberDetectorTests() => _runs = new DuplicateMemberDetector(_time, NullLogger.Instance);

    [Fact]
    public void A_restarted_member_takes_the_place_of_its_silent_process()
    {
        Assert.True(_runs.Accepts(s_member, s_older));
        Assert.False(_runs.Accepts(s_member, s_younger));
        _time.Advance(DuplicateMemberDetector.Silence * 1.1);
        Assert.True(_runs.Accepts(s_member, s_younger));
        Assert.True(_runs.Accepts(s_member, s_younger));
        Assert.Empty(_runs.Doubles);
    }

    [Fact]
    public void A_new_process_takes_the_place_of_a_disconnected_one_at_once()
    {
        Assert.True(_runs.Accepts(s_member, s_older, "first"));
        _runs.NoteClosed("first");
        Assert.True(_runs.Accepts(s_member, s_younger, "second"));
        Assert.False(_runs.Accepts(s_member, s_older, "third"));
    }

    [Fact]
    public void A_process_that_reconnects_keeps_its_place()
    {
        Assert.True(_runs.Accepts(s_member, s_older, "first"));
        _runs.NoteClosed("first");
        Assert.True(_runs.Accepts(s_member, s_older, "second"));
        _runs.NoteClosed("another");
        Assert.False(_runs.Accepts(s_member, s_younger, "copy"));
        _runs.NoteClosed("second");
        Assert.False(_runs.Accepts(s_member, s_younger, "copy"));
    }

    /// <summary>Once both processes are known, all messages of the younger one are refused, whichever was heard first.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Of_two_processes_the_one_that_started_later_must_stop(bool isOlderFirst)
    {
        var (first, second) = isOlderFirst ? (s_older, s_younger) : (s_younger, s_older);
        var (refused, overlaps) = (new HashSet<ServerId>(), 0);
        for (var passed = TimeSpan.Zero; passed < DuplicateMemberDetector.Proof * 2; passed += DuplicateMemberDetector.Silence / 10)
        {
            var isFirstUsed = IsUsed(first);
            overlaps += IsUsed(second) && isFirstUsed ? 1 : 0;
            _time.Advance(DuplicateMemberDetector.Silence / 10);
        }

        // The older process may take over between two messages.
        Assert.Equal(isOlderFirst ? 0 : 1, overlaps);
        Assert.Equal([s_younger], refused);
        Assert.True(IsUsed(s_older));
        Assert.Equal([s_member], _runs.Doubles);
        _time.Advance(DuplicateMemberDetector.Shown);
        Assert.Empty(_runs.Doubles);

        bool IsUsed(ServerId process)
        {
            try
            {
                return _runs.Accepts(s_member, process);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
            {
                refused.Add(process);
                return false;
            }
        }
    }

    [Fact]
    public void Late_messages_of_an_ended_process_do_not_stop_the_next_one()
    {
        for (var i = 0; i < 20; i++)
        {
            Assert.True(_runs.Accepts(s_member, s_younger));
            _ = _runs.Accepts(s_member, s_older);
            _time.Advance(DuplicateMemberDetector.Proof / 25);
        }

        _time.Advance(DuplicateMemberDetector.Proof);
        Assert.True(_runs.Accepts(s_member, s_younger));
    }
}
