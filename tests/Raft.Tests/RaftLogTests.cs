using Wetware.Core;
using Wetware.Raft.Consensus;

namespace Wetware.Raft.Tests;

/// <summary>A log of term 2 that is compacted up to 2, stored up to 5, and unstable up to 8. Entries 4 and 7 change the configuration.</summary>
public sealed class RaftLogTests
{
    private static readonly ulong s_entryBytes = Entries(3, 3)[0].EncodedBytes;
    private readonly RaftLog _log;

    public RaftLogTests()
    {
        var storage = new MemoryStorage();
        storage.Install(new(new(new(2), new(2), ConfState.Empty), default));
        storage.Append(Entries(3, 5));
        _log = new(storage);
        _log.Append(Entries(6, 8), new(2));
        _log.CommitTo(new(5));
    }

    [Fact]
    public void EveryRangeIsReadUpToItsLimitAndSearched()
    {
        for (var from = 3; from <= 8; from++)
        {
            for (var last = from; last <= 8; last++)
            {
                var (read, expected) = (new EntryBuffer(), Entries(from, last));
                Assert.True(_log.TryRead(expected[0].Index, new(9), ApplyQueue.BytesOf(expected), read));
                Assert.Equal(expected.Select(entry => entry.Index), read.Span.ToArray().Select(entry => entry.Index));
                Assert.Equal(expected.Any(entry => entry.IsConfChange), _log.HasConfChange(expected[0].Index.Previous, expected[^1].Index));
            }
        }
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(1, 3, true)]
    [InlineData(5, 1, true)]
    [InlineData(5, 3, true)]
    [InlineData(6, 1, true)]
    [InlineData(6, 3, false)]
    [InlineData(9, 2, false)]
    public void OnlyWhatExcludesACommittedEntryContradicts(ulong index, ulong term, bool contradicts) =>
        Assert.Equal(contradicts, _log.Contradicts(new(index), new(term), []));

    [Fact]
    public void EntriesAreHandedOutOnceAndWithinTheLimit()
    {
        var limited = new ApplyQueue(new(2), s_entryBytes + 1);
        Assert.Equal(1, limited.Take(_log, allowUnstable: false, new()).Length);
        Assert.False(limited.HasNext(_log, allowUnstable: false));
        limited.AppliedTo(new(3), s_entryBytes);
        Assert.True(limited.HasNext(_log, allowUnstable: false));

        var ample = new ApplyQueue(new(2), 1000);
        Assert.Equal(3, ample.Take(_log, allowUnstable: false, new()).Length);
        ample.AppliedTo(new(3), s_entryBytes);
        Assert.False(ample.HasNext(_log, allowUnstable: false));
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 7)]
    public void WhatReplacesUnstableEntriesIsWrittenToo(bool wereHandedOut, ulong next)
    {
        if (wereHandedOut)
        {
            _log.Unstable.AcceptInProgress();
        }

        _log.MaybeAppend(new(6), new(2), [new(new(3), new(7), EntryType.Normal, default)], default);
        Assert.Equal(new LogIndex(next), _log.Unstable.InProgress);
    }

    private static Entry[] Entries(int from, int last) =>
        [
            .. Enumerable
                .Range(from, last - from + 1)
                .Select(i => new Entry(new(2), new((ulong)i), i is 4 or 7 ? EntryType.ConfChangeV2 : EntryType.Normal, default)),
        ];
}
