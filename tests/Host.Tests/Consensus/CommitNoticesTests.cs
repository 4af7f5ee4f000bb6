using Wetware.Core;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>A commit notice may be late, but the follower always learns its commit index.</summary>
public sealed class CommitNoticesTests : IPeerLinks
{
    private const int BusyNotices = 32;

    private static readonly NodeId s_follower = new(2);

    private readonly List<ulong> _sent = [];
    private readonly CommitNotices _notices;

    public CommitNoticesTests()
    {
        _notices = new(new(1), this, memory: null!);
        _notices.Hear(s_follower, MemberHints.CommitCanWait);
        Notify(1, times: BusyNotices);
        Assert.Equal((BusyNotices, false), (_sent.Count, _notices.IsBusy));
        _sent.Clear();
        Notify(2);
        Assert.Empty(_sent);
    }

    [Fact]
    public void The_next_tick_sends_the_latest_held_notice_once()
    {
        Notify(3);
        _notices.Tick();
        _notices.Tick();
        Assert.Equal([3UL], _sent);
    }

    [Theory]
    [InlineData(MessageType.MsgApp, "9")]
    [InlineData(MessageType.MsgHeartbeat, "2 9")]
    public void An_append_replaces_it_and_any_other_message_follows_it(MessageType type, string commits)
    {
        _notices.Send(
            new()
            {
                Type = type,
                To = s_follower,
                Commit = new(9),
            }
        );
        _notices.Tick();
        Assert.Equal(commits, string.Join(' ', _sent));
    }

    [Fact]
    public void A_follower_with_waiting_requests_is_told_at_once()
    {
        _notices.Hear(s_follower, default);
        Notify(3);
        Assert.Equal([3UL], _sent);
    }

    [Fact]
    public void A_leader_stays_busy_for_one_tick_and_forgets_its_followers_after_an_idle_one()
    {
        _notices.Tick();
        Notify(3);
        Assert.Equal([2UL], _sent);
        _notices.Tick();
        _notices.Tick();
        Assert.False(_notices.IsBusy);
        _sent.Clear();
        Notify(4, times: 2 * BusyNotices);
        Assert.Equal(2 * BusyNotices, _sent.Count);
    }

    void IPeerLinks.Send(GroupId group, in Message message, EntryMemory? memory) => _sent.Add(message.Commit.Value);

    private void Notify(ulong commit, int times = 1)
    {
        for (var i = 0; i < times; i++)
        {
            _notices.Send(
                new()
                {
                    Type = MessageType.MsgApp,
                    To = s_follower,
                    Commit = new(commit),
                    Context = Message.NoAnswer,
                }
            );
        }
    }
}
