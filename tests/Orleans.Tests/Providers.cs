using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using Wetware.Client;

namespace Wetware.Orleans.Tests;

/// <summary>The providers of a silo that does not run.</summary>
internal sealed class Providers(Action<ISiloBuilder> configure) : IDisposable
{
    private readonly IHost _host = new HostBuilder()
        .UseOrleans(silo => configure(silo.ConfigureEndpoints(IPAddress.Loopback, 1, 0)))
        .Build();

    public IServiceProvider Services => _host.Services;

    public IGrainStorage Storage => Services.GetRequiredService<IGrainStorage>();

    public IMembershipTable Members => Services.GetRequiredService<IMembershipTable>();

    public IReminderTable Reminders => Services.GetRequiredService<IReminderTable>();

    public static Providers On(WetwareSession session, Action<WetwareOrleansOptions>? options = null) =>
        new(silo => silo.UseWetware(options).Services.AddSingleton(session));

    public static DateTime Day(int number) => DateTime.UnixEpoch.AddDays(number).AddTicks(1_234_567);

    public static MembershipEntry Silo(int number, SiloStatus status = SiloStatus.Active) =>
        new()
        {
            SiloAddress = SiloAddress.New(number % 2 == 0 ? IPAddress.Loopback : IPAddress.IPv6Loopback, 1_000 + number, 7),
            Status = status,
            ProxyPort = number,
            HostName = "host",
            SiloName = $"silo{number}",
            RoleName = "role",
            UpdateZone = 1,
            FaultZone = 2,
            StartTime = Day(0),
            IAmAliveTime = Day(0),
            SuspectTimes = [],
        };

    public void Dispose() => _host.Dispose();
}
