using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class PartFilesTests
{
    [Fact]
    public void A_part_whose_segment_is_gone_names_the_retained_file()
    {
        var files = new PartFiles(new SimulatedDisk(1));
        string[] names = [FileNames.Map(7, 3), FileNames.Map(8, 4), FileNames.Segment(4)];

        Assert.Empty(files.Load(names, new() { [7] = new(7, 100, 0), [8] = new(8, 100, 0) }));

        Assert.Equal(FileNames.Retained(3), files.Describe(7));
        Assert.Equal($"{FileNames.Segment(4)} or {FileNames.Map(8, 4)}", files.Describe(8));
    }
}
