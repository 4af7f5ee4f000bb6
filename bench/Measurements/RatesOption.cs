using System.CommandLine;

namespace Wetware.Bench.Measurements;

/// <summary>The option that lists the rates of an open loop.</summary>
internal sealed class RatesOption : Option<int[]>
{
    public RatesOption(string description, int[] otherwise)
        : base("--rate")
    {
        Description = $"{description} Can be repeated.";
        DefaultValueFactory = _ => otherwise;
        Validators.Add(static result =>
        {
            if (!result.Tokens.All(static token => int.TryParse(token.Value, out var rate) && rate > 0))
            {
                result.AddError("--rate must be a whole number above 0");
            }
        });
    }
}
