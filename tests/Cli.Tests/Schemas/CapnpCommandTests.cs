using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Schemas;

/// <summary>The tools of <c>ww capnp</c> in a shell: their files, pipes and exit codes.</summary>
[Long]
public sealed class CapnpCommandTests : IDisposable
{
    private const string Point = "struct Point{x@0:Int32;name@1:Text;} const all:List(Point)=[(x=1),(x=2)];";
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_schema_gets_an_id_is_formatted_and_compiles_without_the_namespace_of_a_cluster()
    {
        var ended = await RunAsync(
            $"capnp id > map.capnp; echo '{Point}' >> map.capnp; capnp format map.capnp; WW_NAMESPACE=lab capnp compile map.capnp -o out"
        );
        Assert.Equal(["map.capnp", "out/map.g.cs"], ended.Succeeded().OutputLines);
        Assert.Contains("  x @0 :Int32;", await File.ReadAllLinesAsync(_folder.File("map.capnp")));
        Assert.Contains("namespace Map;", await File.ReadAllLinesAsync(_folder.File("out", "map.g.cs")));
    }

    [Fact]
    public async Task Format_reports_each_bad_file_and_lays_out_the_others()
    {
        var ended = await RunAsync("echo '}' | tee b.capnp > c.capnp; capnp format b.capnp absent.capnp c.capnp a.capnp 2>&1");
        Assert.Equal(4, ended.Code);
        Assert.Matches(@"^b\.capnp\(1,.*\nww: .*absent\.capnp.*\nc\.capnp\(1,.*\na\.capnp\n$", ended.Output);
    }

    [Fact]
    public async Task Messages_pass_through_pipes()
    {
        var ended = await RunAsync(
            "capnp eval a.capnp 'all[1]' | capnp encode -p a.capnp Point | capnp convert packed:binary | capnp decode a.capnp Point"
        );
        Assert.Equal("(x = 2)\n", ended.Succeeded().Output);
    }

    [Theory]
    [InlineData("sed s/Int32/Text/ a.capnp > b.capnp; capnp compile b.capnp", 1, "b.capnp(2,")]
    [InlineData("sed s/Int32/Int64/ a.capnp > b.capnp; capnp diff a.capnp b.capnp >&2", 1, "Point.x: its type changed")]
    [InlineData("capnp format --check a.capnp >&2", 1, "a.capnp")]
    [InlineData("echo '(x = 1)' | capnp encode a.capnp Point --bytes 24", 1, "longer than 24 bytes")]
    [InlineData("capnp convert binary:yaml", 2, "'yaml' is not one of")]
    [InlineData("""echo '{"\ud800":1}' | capnp convert json:text a.capnp Point""", 1, "not valid Unicode")]
    public async Task A_failure_has_its_code_and_its_reason(string script, int code, string reason) =>
        (await RunAsync(script)).Complained(code, reason);

    private async Task<Ended> RunAsync(string script)
    {
        await File.WriteAllTextAsync(_folder.File("a.capnp"), "@0x9000000000000001;\n" + Point);
        return await Ww.RunUnderAsync([
            "bash",
            "-eo",
            "pipefail",
            "-c",
            """cd "$0"; ww=("$@"); capnp() { "${ww[@]}" capnp "$@"; }; """ + script,
            _folder.FullPath,
        ]);
    }
}
