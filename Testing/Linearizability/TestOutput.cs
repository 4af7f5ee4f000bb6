namespace Wetware.Linearizability;

/// <summary>Writes to the output of the running test, without a dependency on its framework.</summary>
internal static class TestOutput
{
    /// <summary>NUnit and MSTest capture the console. xunit does not, but its version 3 has the test's output in an ambient context.</summary>
    public static void WriteLine(string text)
    {
        var context = Type.GetType("Xunit.TestContext, xunit.v3.core")?.GetProperty("Current")?.GetValue(null);
        var output = context?.GetType().GetProperty("TestOutputHelper");
        if (output?.GetValue(context) is { } helper && output.PropertyType.GetMethod(nameof(WriteLine), [typeof(string)]) is { } write)
        {
            write.Invoke(helper, [text]);
        }
        else
        {
            Console.Error.WriteLine(text);
        }
    }
}
