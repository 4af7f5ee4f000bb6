using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.JsonCopy;

/// <summary>
/// One copy of the application. It sends commands, and compares its replica, its replies and its messages with a shop that never passes
/// through JSON. It ends at the first difference. The file beside its data folder tells how much it has compared.
/// </summary>
internal sealed class Copy(IRemoteMachine<Change, int, Answer> machine, ConcurrentQueue<Receipt> messages, string report, int seed)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan s_callTimeout = TimeSpan.FromSeconds(5);

    private readonly Shop _model = new();
    private readonly List<Receipt> _expected = [];
    private readonly ConcurrentQueue<Receipt> _replies = [];
    private int _receipts;

    public static async Task<int> RunAsync(string[] args)
    {
        var (address, folder, join) = (ValuesOf("--listen")[0], ValuesOf("--data-folder")[0], ValuesOf("--join"));
        string[] start = join.Length == 0 ? [$"Join={address}", "ExpectedNodes=1", "FoundAfter=0s"] : [$"Join={string.Join(',', join)}"];
        string[] settings = [$"DataFolder={folder}", $"Listen:0={address}", "SnapshotEntries=50", "Strict=true", .. start];
        Process.IsCanary = args.Contains("--canary");

        var builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder(
            Array.ConvertAll(settings, static one => $"--Wetware:{one}")
        );
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(static console => console.SingleLine = true);
        var messages = new ConcurrentQueue<Receipt>();
        builder.Services.AddSingleton(messages);
        var wetware = builder.AddWetwareRuntime();
        wetware.AddMachine<ShopMachine>("shop");
        wetware.AddQueue<Receipt>(ShopMachine.Queue).AddHandler<Collector>();

        using var host = builder.Build();
        await host.StartAsync();
        var machine = host.Services.GetRequiredService<IRemoteMachine<Change, int, Answer>>();
        var seed = (int)ulong.Parse(ValuesOf("--seed")[0], CultureInfo.InvariantCulture) + Directory.GetParent(folder)!.Parent!.Name[^1];
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        if (await new Copy(machine, messages, $"{folder}.compared", seed).FindDifferenceAsync(stopping) is { } difference)
        {
            Console.WriteLine(difference);
            return 1;
        }

        await host.StopAsync();
        return 0;

        string[] ValuesOf(string option) => [.. args.Skip(1).Where((_, i) => args[i] == option)];
    }

    private async Task<string?> FindDifferenceAsync(CancellationToken stopping)
    {
        for (var sent = 0; !stopping.IsCancellationRequested; sent++)
        {
            using var call = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            call.CancelAfter(s_callTimeout);
            try
            {
                var view = (View)await machine.QueryStaleAsync(0, call.Token);
                if ((CompareState(view) ?? CompareReceipts(_replies) ?? CompareReceipts(messages)) is { } difference)
                {
                    return difference;
                }

                var loaded = Math.Max(0, view.History.Length - Process.Applied);
                await File.WriteAllTextAsync($"{report}.new", $"{view.History.Length} {_receipts} {loaded}", call.Token);
                File.Move($"{report}.new", report, overwrite: true);

                var number = new Prng((ulong)(seed + (1_000 * (view.History.Length + sent)))).Below(1_000_000);
                _replies.Enqueue((Receipt)await machine.ExecuteAsync(Change.Of((int)number), call.Token));
                await Task.Delay(s_interval, call.Token);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                // A copy is restarting, or level 9 has refused a message. The run fails if no copy makes progress.
                await Task.Delay(s_interval, CancellationToken.None);
            }
        }

        return null;
    }

    private string? CompareState(View view)
    {
        if (!view.History.Zip(_model.History).All(static pair => pair.First == pair.Second))
        {
            return "the history of the replica has changed";
        }

        _expected.AddRange(view.History.Skip(_expected.Count).Select(number => _model.Apply(Change.Of(number))));

        // A stale query can go back in time.
        var expected = _model.ToString();
        if (view.History.Length < _expected.Count || view.Text == expected)
        {
            return null;
        }

        var (seen, wanted) = (view.Text.Split('\n'), expected.Split('\n'));
        return $"after {_expected.Count} commands, the replica has\n{seen.Except(wanted).FirstOrDefault()}\nand not\n{wanted.Except(seen).FirstOrDefault()}";
    }

    private string? CompareReceipts(ConcurrentQueue<Receipt> receipts)
    {
        while (receipts.TryPeek(out var receipt) && receipt.Place < _expected.Count)
        {
            var expected = _expected[receipt.Place];
            if (receipt.ToString() != expected.ToString() || receipt.Change.GetType() != expected.Change.GetType())
            {
                return $"{receipt} has arrived in the place of {expected}";
            }

            receipts.TryDequeue(out _);
            _receipts++;
        }

        return null;
    }

    private sealed class Collector(ConcurrentQueue<Receipt> messages) : IMessageHandler<Receipt>
    {
        public ValueTask HandleAsync(QueueMessage<Receipt> message, CancellationToken cancellationToken)
        {
            messages.Enqueue(message.Value);
            return ValueTask.CompletedTask;
        }
    }
}
