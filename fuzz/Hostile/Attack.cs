using Wetware.Core;

namespace Wetware.Fuzz.Hostile;

/// <summary>One way to harm a node.</summary>
/// <param name="Name">Its name, by which a run can select it.</param>
/// <param name="RunAsync">Attacks the node at an address until it is cancelled. The random numbers decide the details.</param>
internal sealed record Attack(string Name, Func<string, Prng, CancellationToken, Task> RunAsync)
{
    /// <summary>Runs attacks at once, each with its own random numbers.</summary>
    public static Task RunAllAsync(IEnumerable<Attack> attacks, string address, Prng random, CancellationToken end) =>
        Task.WhenAll(
            from attack in attacks
            let draws = random.Fork()
            select Task.Run(() => attack.RunAsync(address, draws, end), CancellationToken.None)
        );
}
