using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Tests.Log;

public sealed class DiskThrottleTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-throttle-").FullName;
    private readonly Clock _clock = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(3, 8, null)]
    [InlineData(50, 8, 128)]
    [InlineData(4, 256, 640)]
    [InlineData(200, 32, 1_152)]
    public void StepsGrowWithTheLogAndEndWhenItRests(int syncs, int kibibytes, int? stepKibibytes)
    {
        var throttle = After(syncs, kibibytes << 10);
        _clock.Milliseconds = 99;
        Assert.Equal(stepKibibytes << 10, throttle.StepBytes);
        _clock.Milliseconds = 100;
        Assert.Null(throttle.StepBytes);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(30, 384)]
    [InlineData(400, 384)]
    public void ALogThatWaitsForTheDiskIsBusyWithFewSyncs(int milliseconds, int? stepKibibytes)
    {
        var throttle = After(syncs: 0, bytes: 0);
        throttle.BeginWrite(140 << 10);
        _clock.Milliseconds = milliseconds;
        Assert.Equal(384 << 10, throttle.StepBytes);
        throttle.EndWrite();
        _clock.Milliseconds += 49;
        Assert.Equal(stepKibibytes << 10, throttle.StepBytes);
        _clock.Milliseconds++;
        Assert.Null(throttle.StepBytes);
    }

    [Fact]
    public void AWriteInStepsStoresTheSameBytes()
    {
        var path = Path.Combine(_folder, "file");
        var bytes = new byte[(3 * DiskThrottle.StepBytesMin) + 5];
        new Random(1).NextBytes(bytes);
        using (IFile file = new DiskFile(File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite), path, After(syncs: 10, bytes: 1)))
        {
            file.WriteThrottled(bytes, 0);
            file.WriteUncached(bytes, bytes.Length, isThrottled: true);
        }

        Assert.True(File.ReadAllBytes(path).AsSpan().SequenceEqual([.. bytes, .. bytes]));
    }

    [Fact]
    public void ADeletedFileStaysWholeForItsReader()
    {
        var files = new DiskFileSystem(_folder);
        var path = Path.Combine(_folder, "file");
        File.WriteAllBytes(path, new byte[DeletedFile.LargeBytes]);
        using var reader = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Assert.SkipWhen(NativeDisk.IsOpenElsewhere(reader) is null, "this system has no leases, so nothing is truncated");
        using (files.Open("file"))
        {
            Assert.True(NativeDisk.IsOpenElsewhere(reader));
            files.Delete("file");
        }

        Assert.Equal(DeletedFile.LargeBytes, RandomAccess.GetLength(reader));
    }

    private DiskThrottle After(int syncs, int bytes)
    {
        var throttle = new DiskThrottle(_clock, static () => true);
        for (var i = 0; i < syncs; i++)
        {
            throttle.BeginWrite(bytes);
            throttle.EndWrite();
        }

        return throttle;
    }

    private sealed class Clock : TimeProvider
    {
        public long Milliseconds { get; set; }

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Milliseconds;
    }
}
