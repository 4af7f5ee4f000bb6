using System.Text.Json;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Platforms;

/// <summary>The provider that Windows and macOS use, forced on this system.</summary>
[Long]
public sealed class CryptoTests
{
    [Fact]
    public async Task The_demo_completes_with_the_managed_provider()
    {
        using var site = new Folder();
        const int Pages = 60;
        var links = string.Concat(Enumerable.Range(1, Pages - 1).Select(static page => $"<a href=\"/{page}.html\">a page</a>"));
        await File.WriteAllTextAsync(site.File("index.html"), links, TestContext.Current.CancellationToken);
        for (var page = 1; page < Pages; page++)
        {
            await File.WriteAllTextAsync(site.File($"{page}.html"), $"page {page}", TestContext.Current.CancellationToken);
        }

        var demo = await Ww.RunAsync([("WW_CRYPTO", "managed")], "demo", "--json", "--site", site.FullPath, "--delay", "20ms");
        using var report = JsonDocument.Parse(demo.Succeeded().OutputLines[^1]);
        Assert.True(report.RootElement.GetProperty("complete").GetBoolean(), demo.ToString());
        Assert.Equal(Pages, report.RootElement.GetProperty("reachable").GetInt32());
    }

    [Fact]
    public async Task An_unknown_provider_is_refused_in_one_line()
    {
        using var folder = new Folder();
        (await Ww.RunAsync("status", "--crypto", "2")).Refused(ExitCode.Usage, "auto, system or managed");
        (await Ww.RunAsync([("WW_CRYPTO", "openssl")], "auth", "init", "--key", folder.File("key.pem"))).Refused(
            ExitCode.Usage,
            "WW_CRYPTO must be auto, system or managed"
        );
    }
}
