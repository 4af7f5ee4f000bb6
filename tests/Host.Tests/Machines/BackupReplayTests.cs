using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

[Simulated]
public sealed class BackupReplayTests : ShopCluster
{
    [Fact]
    public async Task A_replay_passes_a_sound_build_and_names_the_first_entry_of_each_broken_one()
    {
        var sound = new Shop { HasDigest = true };
        await DeployAsync(sound);
        await SellIntoSnapshotAsync();
        foreach (var seat in new[] { 500, 501, 502 })
        {
            await sound.At(Session).ExecuteAsync(new Buy(seat), Limit);
        }

        await Session.BackUpAsync(BackupFile);
        var summary = Replay(sound with { Version = 2 });
        Assert.Equal(123, summary.Loaded + summary.Replayed);
        Assert.InRange(summary.Compared, 3, summary.Replayed);

        Assert.Matches("""checksum mismatch: .* at entry .*\n  command: .*"Seat":501}$""", Failure(sound with { DoubledSeat = 501 }));
        Assert.Matches("cannot read the accepted command", Failure(sound with { RequiresCount = true }));
        Assert.Matches("^machine 'sum' cannot load its snapshot", Failure(sound with { ForgetsLoad = true }));
        Assert.Matches("^after the replay: ", Failure(sound with { ForgetsFlush = true }));
        Assert.Equal(
            "the backup has no machine 'other'; it has 'sum'",
            Assert.Throws<WetwareException>(() => Replay(sound with { Name = "other" })).Message
        );

        string Failure(Shop build) => Assert.Throws<BackupReplayException>(() => Replay(build)).Message;

        BackupReplaySummary Replay(Shop build) => BackupReplay.Run(BackupFile, build.Registration);
    }
}
