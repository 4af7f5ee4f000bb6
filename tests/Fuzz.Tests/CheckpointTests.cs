using Wetware.Bench.Measurements;

namespace Wetware.Fuzz.Tests;

/// <summary>A benchmark continues only with rounds that it has measured under the same conditions.</summary>
public sealed class CheckpointTests : IDisposable
{
    private static readonly Checkpoint.SystemRound[] s_rounds =
    [
        new("ours", new(700, TimeSpan.FromSeconds(20), new(1.25, 4, 10, 27)) { ServerTime = TimeSpan.FromSeconds(3), PeakBytes = 5 }),
        new("theirs", new(900, TimeSpan.FromSeconds(21), default)),
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-test-");

    private string FilePath => Path.Combine(_folder.FullName, "checkpoint.json");

    [Fact]
    public void The_next_run_finds_the_finished_loads_and_no_others()
    {
        new Checkpoint(FilePath, "build 1").Save("first", s_rounds);
        var next = new Checkpoint(FilePath, "build 1");
        Assert.Equal(s_rounds, next.Find("first"));
        Assert.Null(next.Find("second"));
    }

    [Theory]
    [InlineData("Wetware.Client.dll")]
    [InlineData("bench.dll")]
    [InlineData("StackExchange.Redis.dll")]
    public void A_build_differs_when_the_content_of_any_library_does(string name)
    {
        var library = Path.Combine(_folder.FullName, name);
        File.WriteAllText(library, "one");
        var before = Checkpoint.DigestOfBuild(_folder.FullName);
        File.SetLastWriteTimeUtc(library, DateTime.UnixEpoch);
        Assert.Equal(before, Checkpoint.DigestOfBuild(_folder.FullName));
        File.WriteAllText(library, "two");
        Assert.NotEqual(before, Checkpoint.DigestOfBuild(_folder.FullName));
    }

    [Fact]
    public void A_finished_run_leaves_no_file()
    {
        var checkpoint = new Checkpoint(FilePath, "build 1");
        checkpoint.Save("first", s_rounds);
        checkpoint.Delete();
        Assert.Empty(_folder.GetFiles());
    }

    [Fact]
    public void Other_conditions_are_refused_and_lose_no_rounds()
    {
        new Checkpoint(FilePath, "build 1").Save("first", s_rounds);
        Assert.Throws<InvalidDataException>(() => new Checkpoint(FilePath, "build 2"));
        Assert.Equal(s_rounds, new Checkpoint(FilePath, "build 1").Find("first"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("my notes")]
    [InlineData("""{"Conditions":"build 1","Loads":null}""")]
    [InlineData("""{"Conditions":"build 1","Loads":{"first":[null]}}""")]
    [InlineData("""{"Conditions":"build 1","Loads":{"first":[""")]
    public void Another_file_is_refused_and_stays(string text)
    {
        File.WriteAllText(FilePath, text);
        Assert.Throws<InvalidDataException>(() => new Checkpoint(FilePath, "build 1"));
        Assert.Equal(text, File.ReadAllText(FilePath));
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
