using Wetware.Testing;

namespace Wetware.Rpc.Tests;

/// <summary>The samples in their real form: a server and a client in separate processes.</summary>
public sealed class SampleTests
{
    [Theory]
    [InlineData("Echo", "say {0} hello there", "hello there")]
    [InlineData("Calculator", "power {0} 5 3", "125")]
    [Long]
    public async Task A_sample_prints_its_expected_output(string sample, string call, string expected)
    {
        var program = Path.Combine(AppContext.BaseDirectory, sample.ToLowerInvariant() + ".dll");
        using var server = Programs.Start("dotnet", [program, "serve", "127.0.0.1:0"]);
        try
        {
            var ready = (await server.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(30)))!;
            Assert.StartsWith("listening on ", ready, StringComparison.Ordinal);
            var arguments = string.Format(System.Globalization.CultureInfo.InvariantCulture, call, ready["listening on ".Length..]);
            Assert.Equal(expected, (await Programs.RunAsync("dotnet", [program, .. arguments.Split(' ')])).Trim());
        }
        finally
        {
            server.Kill();
        }
    }

    [Theory]
    [InlineData("Echo")]
    [InlineData("Calculator")]
    public void A_sample_stays_small(string sample)
    {
        var folder = Path.Combine(Conformance.Root, "samples", sample);
        var lines = Directory
            .GetFiles(folder, "*.cs")
            .Where(file => !file.EndsWith(".g.cs", StringComparison.Ordinal))
            .Sum(file => File.ReadLines(file).Count());
        Assert.InRange(lines, 1, 59);
    }
}
