using Wetware.Tooling.Processes;
using Wetware.Wasmtime;

namespace Wetware.Wasm.Tests;

public sealed class CodeCacheTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly List<string> _warnings = [];

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Code_is_reused_only_if_it_is_whole_and_under_its_own_name()
    {
        Run(1);
        var first = Assert.Single(_folder.GetFiles()).FullName;
        Run(2);
        var second = Assert.Single(_folder.GetFiles(), file => file.FullName != first).FullName;
        File.Copy(second, first, overwrite: true);
        Assert.Equal(1, Run(1));
        File.WriteAllBytes(first, File.ReadAllBytes(first)[..^1]);
        Assert.Equal(1, Run(1));
        Assert.Equal(2, _warnings.Count);

        // With a valid checksum, the other module's code does run. That proves that the cache is used at all.
        var cache = new CodeCache(_folder.FullName, 1 << 20);
        cache.Write(Path.GetFileNameWithoutExtension(first), cache.Read(Path.GetFileNameWithoutExtension(second)).Span);
        Assert.Equal(2, Run(1));
        if (!OperatingSystem.IsWindows())
        {
            _folder.UnixFileMode |= UnixFileMode.OtherWrite;
            Assert.Equal(1, Run(1));
            Assert.Contains("another user can write", _warnings[^1], StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_named_pipe_in_the_place_of_code_is_replaced()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no named pipes in folders");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        Run(1);
        var path = Assert.Single(_folder.GetFiles()).FullName;
        File.Delete(path);
        using var maker = ChildProcess.Start("mkfifo", ["-m", "600", path], Pipes.None);
        await maker.WaitForExitAsync(limit.Token);
        Assert.Equal(1, await Task.Run(() => Run(1), limit.Token).WaitAsync(limit.Token));
        Assert.Equal(1, Run(1));
        Assert.Contains("is damaged", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_folder_stays_within_its_limit()
    {
        Run(0);
        var limit = _folder.GetFiles()[0].Length * 7 / 2;
        Assert.All(Enumerable.Range(1, 8), number => Assert.Equal(number, Run(number, limit)));
        Assert.Equal(3, _folder.GetFiles().Length);
    }

    private int Run(int number, long bytesMax = 1 << 20)
    {
        using var store = new Store();
        var options = new CompileOptions { Cache = new CodeCache(_folder.FullName, bytesMax, _warnings.Add) };
        var module = new WasmtimeEngine().Compile(Wat.Bytes($"""(module (func (export "go") (result i32) i32.const {number}))"""), options);
        return module.Instantiate(store, new Imports()).Call("go")[0].AsI32();
    }
}
