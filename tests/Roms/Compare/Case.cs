using System.Runtime.CompilerServices;

namespace Compare;

internal static class Case
{
    /// <summary>Prints a call, and its result or the type of its exception.</summary>
    public static void Show(Func<object?> call, [CallerArgumentExpression(nameof(call))] string what = "")
    {
        object? result;
        try
        {
            result = call();
        }
        catch (Exception failure)
        {
            result = $"throws {failure.GetType().Name}";
        }

        Console.WriteLine($"{what.Split('\n')[0]} = {result}");
    }

    public static void Do(Action call, [CallerArgumentExpression(nameof(call))] string what = "") =>
        Show(
            () =>
            {
                call();
                return "done";
            },
            what
        );
}
