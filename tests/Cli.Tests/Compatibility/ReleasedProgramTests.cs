using System.Reflection;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>The binaries of applications that were compiled against each release run on the libraries of this build.</summary>
[Medium]
public class ReleasedProgramTests
{
    public static TheoryData<string> Releases =>
        [.. File.ReadLines(Path.Combine(Records, "checksums.txt")).Select(static line => line.Split(' ')[0]).Distinct()];

    private static string Records => Path.Combine(Conformance.Root, "tests", "Released");

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task It_gets_the_results_that_it_expects(string release)
    {
        using var folder = new Folder();
        var program = Assembly.LoadFile(Path.Combine(Records, "programs", release + ".dll"));
        var host = program.GetReferencedAssemblies().Single(static one => one.Name == "Wetware.Host");
        Assert.Equal(release, host.Version!.ToString(3));
        string[] arguments = [folder.File("data")];
        var stop = TestContext.Current.CancellationToken;
        await Task
            .Factory.StartNew(
                () => program.EntryPoint!.Invoke(null, [arguments]),
                stop,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .WaitAsync(TimeSpan.FromMinutes(3), stop);
    }
}
