using Wetware.Fuzz.Raft.Storage;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Fuzz.Tests;

/// <summary>Payloads are written once, and snapshots write what has changed. The counts do not depend on the host.</summary>
public sealed class StorageTests : IDisposable
{
    private readonly StorageTrial _trial = new(seed: 1);

    public StorageTests() => _trial.RaiseLevel();

    public void Dispose() => _trial.Dispose();

    [Fact]
    [Medium]
    public void Nothing_is_lost_through_power_failures_damage_full_disks_and_an_upgrade() => Check(seeds: 25);

    [Fact]
    [Long]
    public void The_same_holds_for_2000_seeds() => Check(seeds: 2_000);

    [Fact]
    public void The_payloads_of_a_backlog_stay_in_the_segments_of_the_log()
    {
        Fill();

        _trial.Store();
        _trial.Restart();

        _trial.Compare();
        Assert.InRange(_trial.FilesOf(".map").Length, 10 * _trial.FilesOf(".part").Length, int.MaxValue);
        Assert.NotEmpty(_trial.FilesOf(".retained"));
    }

    [Fact]
    public void The_values_of_keys_get_files_of_their_own()
    {
        for (var i = 0; i < 30; i++)
        {
            _trial.Do(QueueCommand.Transact(QueueOperation.Put(new[] { (byte)('A' + i) }, new byte[3_000])));
        }

        _trial.Store();

        Assert.Empty(_trial.FilesOf(".map"));
        Assert.NotEmpty(_trial.FilesOf(".part"));
    }

    [Fact]
    public void One_waiting_message_keeps_no_segment()
    {
        Fill();
        _trial.Store();
        for (var offset = 0UL; offset < 300; offset++)
        {
            if (offset % 50 != 0)
            {
                _trial.Do(QueueCommand.Discard(new(1), offset));
            }
        }

        _trial.Store();
        _trial.Compact(seconds: 60);

        Assert.Empty(_trial.FilesOf(".retained"));
        _trial.Restart();
        _trial.Compare();
    }

    [Fact]
    public void A_snapshot_beside_an_idle_backlog_writes_none_of_its_index_again_even_after_a_start()
    {
        const int Messages = 20_000;
        for (var i = 0; i < Messages / 200; i++)
        {
            _trial.Publish(queue: 1, count: 200, bytes: 40);
        }

        _trial.Store();
        _trial.Restart();
        var before = ReferredParts();

        _trial.Publish(queue: 2, count: 1, bytes: 40);
        _trial.Store();

        // The index takes 10 bytes per message, and is in parts: separate files to which the snapshot refers. The snapshot's own file has
        // only the table of these small parts, which takes about two bytes per message.
        Assert.InRange(_trial.Disk.Contents(Assert.Single(_trial.FilesOf(".snapshot"))).Length, 0, 3 * Messages);
        Assert.InRange(ReferredParts().Except(before).Count(), 0, 8);
        Assert.InRange(before.Length, (Messages / 256) - 1, int.MaxValue);

        // Index parts are recognized by their size: 10 bytes for each of 256 messages, plus a small overhead.
        string[] ReferredParts() => [.. _trial.FilesOf(".part").Where(name => _trial.Disk.Contents(name).Length is > 2_560 and < 2_800)];
    }

    private static void Check(int seeds)
    {
        var first = Property.Seed();
        for (var seed = first; seed != first + (ulong)seeds; seed++)
        {
            var failure = StorageTrial.Try(seed);
            Assert.True(failure is null, $"WW_SEED={seed}: {failure}");
        }
    }

    private void Fill()
    {
        for (var i = 0; i < 30; i++)
        {
            _trial.Publish(queue: 1, count: 10, bytes: 1_000);
        }
    }
}
