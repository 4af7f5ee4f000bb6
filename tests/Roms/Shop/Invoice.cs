namespace Shop;

/// <summary>A type of a library that declares itself trimmable. No code calls its members.</summary>
public sealed class Invoice
{
    public decimal Amount { get; set; }

    public bool IsPaid { get; set; }

    public string? Note { get; set; }

    public string Describe() => $"{Amount} {IsPaid} {Note}";
}

/// <summary>No code names this type.</summary>
public sealed class Refund;
