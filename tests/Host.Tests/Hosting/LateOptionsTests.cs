using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Host.Hosting;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Callbacks for options, and configuration that a test adds after them.</summary>
public sealed class LateOptionsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-late-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("Shop:Data", "test-2", false)]
    [InlineData("Shop:Data", "test-2", true)]
    [InlineData("Shop:Other", "real-1", false)]
    public async Task A_callback_runs_again_only_if_what_it_has_read_changes(string key, string folder, bool hasSection)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        var calls = 0;
        builder.Configuration["Shop:Data"] = "real";
        var services = builder.Services.AddLogging();
        _ = hasSection ? services.AddWetware(builder.Configuration.GetSection("Wetware"), Configure) : services.AddWetware(Configure);
        builder.Configuration.AddInMemoryCollection([new(key, "test")]);
        using var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        await host.StopAsync(TestContext.Current.CancellationToken);
        Assert.Equal(folder, Path.GetFileName(Assert.Single(Directory.GetDirectories(_folder))));

        WetwareOptions Configure(WetwareOptions options) =>
            options with
            {
                DataFolder = Path.Combine(_folder, $"{builder.Configuration["Shop:Data"]}-{++calls}"),
            };
    }
}
