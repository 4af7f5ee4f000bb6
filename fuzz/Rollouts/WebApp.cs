using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Samples.Ledger;
using Wetware.Samples.Orders;

namespace Wetware.Fuzz.Rollouts;

/// <summary>The process of a copy: the Orders sample with its probes, plus the machine of the Ledger sample, <see cref="Seats"/> and a singleton.</summary>
internal static class WebApp
{
    public static void Run(string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder([.. settings, "hostBuilder:reloadConfigOnChange=false"]);
        var build = builder.Configuration.GetSection(nameof(Build)).Get<Build>()!;
        builder
            .Logging.AddFilter("Microsoft", LogLevel.Warning)
            .AddSimpleConsole(static console =>
            {
                console.SingleLine = true;
                console.TimestampFormat = "HH:mm:ss.f ";
            });
        var wetware = new WetwareBuilder(builder.Services.AddSingleton(build));
        wetware.AddMachine<Ledger>(Ledger.Contract.Name);
        wetware.AddMachine<Seats>(Seats.Name, machine => machine with { Version = build.Version, HoldUpgrade = build.Holds });
        wetware.AddSingletonService<Numberer>(Numberer.Name);

        using var app = OrdersApp.Build(builder);
        var seats = Seats.ContractOf(build);
        app.MapPost("/transfers/{key}", static (string key, Transfer transfer, WetwareSession session, CancellationToken stop) =>
            AnswerAsync(session.Machines.Get(Ledger.Contract).ExecuteAsync(transfer, key, stop))
        );
        app.MapPost("/seats/{key}", (string key, Seats.Booking booking, WetwareSession session, CancellationToken stop) =>
            AnswerAsync(session.Machines.Get(seats).ExecuteAsync(booking, key, stop))
        );
        app.MapPost("/feature", (WetwareSession session, CancellationToken stop) =>
            AnswerAsync(session.Machines.Get(seats).ExecuteAsync(new(0, build.Version), stop))
        );
        new Thread(EndWithParent) { IsBackground = true }.Start();
        app.Run();
    }

    private static void EndWithParent()
    {
        Console.In.ReadToEnd();
        System.Diagnostics.Process.GetCurrentProcess().Kill();
    }

    private static async Task<IResult> AnswerAsync(Task<long> call)
    {
        try
        {
            return Results.Ok(await call);
        }
        catch (WetwareException failure) when (failure is { IsTransient: true } or { Reason: FailureReason.OutcomeUnknown })
        {
            return Results.Text(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }
}
