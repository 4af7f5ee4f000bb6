using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Host.Tests.Stories;

/// <summary>The sample with an embedded node.</summary>
public sealed class EmbedTests
{
    [Fact]
    [Long]
    public async Task The_sample_prints_what_was_published_and_finds_its_node()
    {
        var start = ChildProcess.Describe(
            "dotnet",
            [Path.Combine(Conformance.Root, "samples", "Embed", "bin", "Release", "net11.0", "embed.dll")]
        );
        using var process = ChildProcess.Start(start);
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken).WaitAsync(TimeSpan.FromSeconds(90));
        Assert.Equal(("hello\nTrue\n", ""), (output, await errors));
    }
}
