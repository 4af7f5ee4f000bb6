using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// Each project must keep its density of invariant checks: checks per thousand lines of handwritten code. When a project is well above its
/// minimum, raise the minimum.
/// </summary>
public sealed partial class GuardRailTests
{
    [Theory]
    [InlineData("Core", 8)]
    [InlineData("Capnp", 1.3)]
    [InlineData("Rpc", 8)]
    [InlineData("Protocol", 0.4)]
    [InlineData("Client", 0.2)]
    [InlineData("Membership", 7.5)]
    [InlineData("Raft", 6)]
    [InlineData("Queue", 15)]
    [InlineData("Wasm", 6)]
    [InlineData("Wasmtime", 6)]
    [InlineData("Crawler", 8)]
    [InlineData("Host", 6)]
    public void A_project_checks_its_invariants(string project, double floor)
    {
        var files = Sources.All.Where(file => file.Path.StartsWith(project + "/", StringComparison.Ordinal)).ToArray();
        var lines = files.Sum(static file => file.Tree.GetText().Lines.Count - 1);
        var checks = files.Sum(static file => Check().Count(file.Tree.GetText().ToString()));
        Assert.True(lines > 0, $"{project} has no source");
        var density = 1000.0 * checks / lines;
        Assert.True(
            density >= floor,
            $"{project} has {checks} checks in {lines} lines: {density:0.00} in a thousand, less than {floor}. Say what must hold"
        );
    }

    [GeneratedRegex(@"\bInvariant\.(Check|Fail)\(", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Check();
}
