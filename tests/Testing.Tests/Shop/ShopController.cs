using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Mvc;

namespace Shop;

/// <summary>Shows what the application sees of its deployment.</summary>
[ApiController]
public sealed class ShopController(IConfiguration settings, IHostEnvironment environment) : ControllerBase
{
    /// <summary>State that outlives a request.</summary>
    public static IList<string> Visitors { get; } = ["owner"];

    /// <summary>Its name, a setting, a switch and a content file.</summary>
    [HttpGet("/about")]
    public string About() =>
        $"{environment.ApplicationName} {settings["Shop:Name"]} {AppContext.GetData("Shop.IsOpen")} {System.IO.File.ReadAllText("price.txt")}";

    /// <summary>Always fails.</summary>
    [HttpGet("/broken")]
    public string Broken() => throw new NotSupportedException(environment.ApplicationName);

    /// <summary>Fails without an exception, as it would behind an exception handler.</summary>
    [HttpGet("/handled")]
    public IActionResult Handled() => StatusCode(500);

    /// <summary>A call of a native library, as a package would make it.</summary>
    public static int ProcessId() => GetProcessId();

    [DllImport("libc", EntryPoint = "getpid")]
    private static extern int GetProcessId();
}
