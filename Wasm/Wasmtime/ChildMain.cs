using System.Globalization;

namespace Wetware.Wasmtime;

/// <summary>The entry point of the child process that <see cref="ChildProgram"/> starts.</summary>
internal static class ChildMain
{
    /// <summary>With the parent's process id as its argument, the child runs a component. Otherwise it is a compiler.</summary>
    public static void Main(string[] arguments)
    {
        if (arguments is [var parent])
        {
            ComponentMain.Run(int.Parse(parent, CultureInfo.InvariantCulture));
        }
        else
        {
            CompilerMain.Run();
        }
    }
}
