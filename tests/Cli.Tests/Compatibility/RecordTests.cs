using Wetware.Cli.Tests.Programs;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary><c>.ci/compatibility</c> refuses each way to shrink the records of a release. It runs in a small repository.</summary>
[Long]
public sealed class RecordTests : IDisposable
{
    private const string Repository = """
        mkdir -p .ci Core tests/Released
        cp "$SCRIPT" .ci
        printf 'A\nB\n' > Core/PublicAPI.Shipped.txt
        echo '<IsPackable>true</IsPackable>' > Core/Core.csproj
        echo '"Core\Core.csproj"' > Native.sln
        sum() { echo "1.0.0 $1 $(shasum -a 256 < Core/PublicAPI.Shipped.txt | cut -c 1-64) Core/PublicAPI.Shipped.txt"; }
        commit() { git add -A && git -c user.name=test -c user.email=test@localhost commit -q -m commit; }
        sum 2 > tests/Released/checksums.txt
        git init -q . && commit
        """;

    private const string Shrink = "echo A > Core/PublicAPI.Shipped.txt; ";
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("echo C >> Core/PublicAPI.Shipped.txt", "")]
    [InlineData("rm -rf .git; mkdir Layer; mv Core Layer; echo '\"Layer\\Core\\Core.csproj\"' > Native.sln", "")]
    [InlineData(Shrink + "rm -rf .git", "must not change")]
    [InlineData(Shrink + "sum 1 > tests/Released/checksums.txt; commit", "may only grow")]
    [InlineData(Shrink + "sum 1 > tests/Released/checksums.txt; commit; git clone -q --depth 2 file://$PWD c; cd c", "may only grow")]
    [InlineData("rm Core/PublicAPI.Shipped.txt", "is missing")]
    [InlineData("echo '*REMOVED*B' > Core/PublicAPI.Unshipped.txt", "removes B; keep the member")]
    [InlineData("echo 'dotnet_diagnostic.RS0017.severity = none' > .editorconfig", "configures RS0017")]
    [InlineData("echo > Core/Core.csproj", "its API is not checked")]
    [InlineData("echo > Native.sln", "its API is not checked")]
    public async Task The_records_may_only_grow(string change, string complaint)
    {
        Tools.Require("git");
        Tools.Require("shasum");
        var start = ChildProcess.Describe(Tools.Require("bash"), ["-ec", $"{Repository}\n{change}\nbash .ci/compatibility"], Pipes.Error);
        start.WorkingDirectory = _folder.FullPath;
        start.Environment["SCRIPT"] = Path.Combine(Conformance.Root, ".ci", "compatibility");
        start.Environment["GIT_CONFIG_GLOBAL"] = "/dev/null";
        using var process = Ww.Start(start);
        var error = await Patience.For(process.StandardError.ReadToEndAsync(CancellationToken.None), "the check");
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == (complaint.Length == 0 ? 0 : 1), error);
        Assert.Contains(complaint, error, StringComparison.Ordinal);
    }
}
