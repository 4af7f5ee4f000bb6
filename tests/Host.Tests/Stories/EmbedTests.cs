using System.Diagnostics;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>The sample with an embedded node.</summary>
public sealed class EmbedTests
{
    [Fact]
    [Long]
    public async Task The_sample_prints_what_was_published_and_finds_its_node()
    {
        var start = new ProcessStartInfo(
            "dotnet",
            [Path.Combine(Conformance.Root, "samples", "Embed", "bin", "Release", "net10.0", "embed.dll")]
        )
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken).WaitAsync(TimeSpan.FromSeconds(90));
        Assert.Equal(("hello\nTrue\n", ""), (output, await errors));
    }
}
