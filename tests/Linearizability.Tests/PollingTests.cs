using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A failed assertion is forgiven only if its loop repeats it until it passes.</summary>
public sealed class PollingTests
{
    [Theory]
    [InlineData("return")]
    [InlineData("flag")]
    [InlineData("helper")]
    public void An_assertion_may_be_polled(string way)
    {
        var summary = Passes(() => PollAsync(way));
        Assert.Equal(way == "helper", summary.Unchecked.Any(static gap => gap.Kind == GapKinds.CaughtAssertion));
    }

    [Theory]
    [InlineData("worker")]
    [InlineData("gives up")]
    public void A_later_success_does_not_forgive_another_job_or_another_loop(string way) =>
        Assert.Contains("Accepts = GapKinds.CaughtAssertion", Fails(() => PollAsync(way)), StringComparison.Ordinal);

    private static async Task PollAsync(string way)
    {
        var attempts = 0;
        switch (way)
        {
            case "return":
                await EventuallyAsync<int>(Check, 5);
                break;
            case "gives up":
                await EventuallyAsync<int>(Check, 2);
                await EventuallyAsync<int>(Check, 2);
                break;
            case "flag":
                UntilDone(Check);
                break;
            case "helper":
                SpinWait.SpinUntil(() => Holds(Check));
                break;
            default:
                Work([Check, Check, Check]);
                break;
        }

        void Check() => Assert.Equal(3, ++attempts);
    }

    private static async Task<T?> EventuallyAsync<T>(Action check, int attempts)
    {
        while (attempts-- > 0)
        {
            try
            {
                await Task.Run(check);
                return default;
            }
            catch (Exception failure) when (failure.Message.Length > 0)
            {
                await Task.Delay(100);
            }
        }

        return default;
    }

    private static void UntilDone(Action check)
    {
        var isDone = false;
        while (!isDone)
        {
            try
            {
                check();
                isDone = true;
            }
            catch (Exception failure) when (failure.Message.Length > 0)
            {
                Thread.Yield();
            }
        }
    }

    private static bool Holds(Action check)
    {
        try
        {
            check();
            return true;
        }
        catch (Exception failure) when (failure.Message.Length > 0)
        {
            return false;
        }
    }

    private static void Work(Action[] jobs)
    {
        foreach (var job in jobs)
        {
            try
            {
                job();
            }
            catch (Exception failure) when (failure.Message.Length > 0)
            {
                Thread.Yield();
            }
        }
    }
}
