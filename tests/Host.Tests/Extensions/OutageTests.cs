using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Wetware.Client;
using Wetware.Core;
using Wetware.Extensions;

namespace Wetware.Host.Tests.Extensions;

/// <summary>The adapters for Microsoft.Extensions, on a client that has no connection.</summary>
public class OutageTests
{
    [Theory]
    [InlineData("get", FailureReason.Unavailable, "CacheTimeout")]
    [InlineData("set", FailureReason.OutcomeUnknown, "CacheTimeout")]
    [InlineData("remove", FailureReason.OutcomeUnknown, "CacheTimeout")]
    [InlineData("list", FailureReason.Unavailable, "KeyRingTimeout")]
    [InlineData("store", FailureReason.OutcomeUnknown, "KeyRingTimeout")]
    [InlineData("load", FailureReason.Unavailable, "Source.Timeout")]
    public async Task A_call_ends_with_the_timeout_of_its_adapter(string call, FailureReason reason, string option)
    {
        var brief = TimeSpan.FromMilliseconds(1);
        var nowhere = UnixAddress.Of(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()));
        await using var client = WetwareClient.Create([nowhere], WetwareClientOptions.Default);
        var services = new ServiceCollection().AddSingleton(client.Session).AddWetwareCache();
        services.AddDataProtection().PersistKeysToWetware();
        services.Configure<WetwareAdapterOptions>(options => options.CacheTimeout = options.KeyRingTimeout = brief);
        await using var provider = services.BuildServiceProvider();
        var cache = provider.GetRequiredService<IDistributedCache>();
        var ring = provider.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository!;
        Action act = call switch
        {
            "get" => () => cache.Get("a"),
            "set" => () => cache.Set("a", []),
            "remove" => () => cache.Remove("a"),
            "list" => () => ring.GetAllElements(),
            "store" => () => ring.StoreElement(new XElement("a"), "a"),
            _ => () => new ConfigurationBuilder().AddWetwareKeys(client.Session.Keys, source => source.Timeout = brief).Build(),
        };
        var failure = Assert.Throws<WetwareException>(act);
        Assert.Equal(reason, failure.Reason);
        Assert.Contains(option, failure.Message, StringComparison.Ordinal);
    }
}
