using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability.Sequential;

namespace Wetware.Linearizability.Tests;

/// <summary>Unions and closed records need no generator.</summary>
public sealed class CaseArgumentTests
{
    [Fact]
    public void Each_case_is_generated()
    {
        Assert.Equal(
            ["Both", "Deposit", "Reset"],
            Sample<Command>().Select(static one => one.GetType().Name).Distinct().Order(),
            StringComparer.Ordinal
        );
        Assert.Equal(
            ["Deposit", "Int32", "Reset"],
            Sample<(int, Request)>().Select(static one => one.Item2.Value!.GetType().Name).Distinct().Order(),
            StringComparer.Ordinal
        );

        static T[] Sample<T>() => new Arguments(ArbMap.Default).Of<T>().Generator.Sample(60, new Rnd(1), 20);
    }

    [Fact]
    public void A_race_in_one_case_is_found() =>
        Assert.StartsWith(
            "not linearizable",
            Classes.Fails(
                Linearizable
                    .Of(() => new int[1])
                    .Operation((int[] sum, Request request) => request is Deposit deposit ? sum[0] += deposit.Amount : 0)
            ),
            StringComparison.Ordinal
        );

    public closed record Command;

    public sealed record Deposit(int Amount) : Command;

    public sealed record Reset : Command;

    public sealed record Both(Command First, Command Second) : Command;

    public readonly union Request(Deposit, Reset, int);
}
