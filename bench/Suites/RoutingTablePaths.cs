using System.Collections.Concurrent;
using BenchmarkDotNet.Attributes;
using Wetware.Core;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;

namespace Wetware.Bench.Suites;

/// <summary>A routing table with 10,000 records: replaces records and runs queries.</summary>
public class RoutingTablePaths
{
    private const int Peers = 10_000;
    private readonly RoutingTable _table = new();
    private readonly ConcurrentDictionary<PeerId, PeerRecord> _dictionary = new();
    private readonly PeerRecord[] _records = new PeerRecord[Peers];
    private readonly Query _region = Query.Match(IndexKey.Create(IndexKind.Meta, "region=r7"));
    private readonly Query _hosts = Query.Match(IndexKey.Create(IndexKind.Host, "host-123", prefix: true));
    private ulong _seq = 1;
    private int _next;

    /// <summary>Fills the table.</summary>
    [GlobalSetup]
    public void Fill()
    {
        for (var i = 0; i < Peers; i++)
        {
            var peer = PeerId.FromPublicKey([.. BitConverter.GetBytes(i), .. new byte[60]]);
            _records[i] = new PeerRecord(
                Profile.Create(peer, $"host-{i}", [$"region=r{i % 100}"], []),
                new ServerId((ulong)i + 1),
                _seq,
                3_600_000
            );
            _dictionary[peer] = _records[i];
            Invariant.Check(_table.Upsert(_records[i], 0) is not UpsertResult.Stale);
        }
    }

    /// <summary>A peer's next heartbeat. Must not allocate.</summary>
    [Benchmark]
    [BenchmarkCategory("upsert")]
    [ZeroAllocation]
    public void Upsert()
    {
        if (++_next == Peers)
        {
            (_next, _seq) = (0, _seq + 1);
        }

        Invariant.Check(_table.Upsert(_records[_next] with { Seq = _seq + 1 }, 0) == UpsertResult.Updated);
    }

    /// <summary>The same in a dictionary, which has no indexes, snapshots or expiry.</summary>
    [Benchmark(Baseline = true)]
    [BenchmarkCategory("upsert")]
    public void DictionarySet()
    {
        _next = (_next + 1) % Peers;
        var record = _records[_next];
        _dictionary[record.Profile.Peer] = record with { Seq = record.Seq + 1 };
    }

    /// <summary>The hundred records of one region, walked in order. Must not allocate.</summary>
    [Benchmark]
    [BenchmarkCategory("query")]
    [ZeroAllocation]
    public int QueryRegion()
    {
        var count = 0;
        foreach (ref readonly var record in _table.Snapshot().Select(_region))
        {
            count += record.TtlMs > 0 ? 1 : 0;
        }

        Invariant.Check(count == Peers / 100);
        return count;
    }

    /// <summary>The eleven records whose host names start with host-123. Must not allocate.</summary>
    [Benchmark]
    [BenchmarkCategory("prefix")]
    [ZeroAllocation]
    public int QueryPrefix()
    {
        var count = 0;
        foreach (ref readonly var record in _table.Snapshot().Select(_hosts))
        {
            count += record.TtlMs > 0 ? 1 : 0;
        }

        Invariant.Check(count == 11);
        return count;
    }

    /// <summary>The records of one region from the dictionary, by looking at every record.</summary>
    [Benchmark(Baseline = true)]
    [BenchmarkCategory("query")]
    public int DictionaryScan()
    {
        var count = _dictionary.Values.Count(static record => record.Profile.Meta[0].Bytes.SequenceEqual("region=r7"u8));
        Invariant.Check(count == Peers / 100);
        return count;
    }
}
