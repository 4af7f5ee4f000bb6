using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Tests.Log;

public sealed class RemovedFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_first_commit_to_a_segment_without_its_name_fails(bool isReplaced)
    {
        Assert.SkipWhen(isReplaced && !OperatingSystem.IsLinux(), "compares inodes");
        using var log = WriteAheadLog.Open(new DiskFileSystem(_folder), new LogOptions { Identity = new LogIdentity(1, new NodeId(1), 1) });
        var group = log.Group(new GroupId(1));
        group.SetHardState(new HardState(new Term(1), NodeId.None, LogIndex.Zero));
        log.Commit();
        log.RequireFiles();
        var segment = Directory.GetFiles(_folder, "*.log").Min(StringComparer.Ordinal)!;
        File.Move(segment, segment + ".moved");
        if (isReplaced)
        {
            File.WriteAllBytes(segment, []);
        }

        group.SetHardState(new HardState(new Term(2), NodeId.None, LogIndex.Zero));
        Assert.IsType<LogRemovedException>(Assert.Throws<LogFailedException>(log.Commit).InnerException);
        Assert.True(log.IsFailed);
    }
}
