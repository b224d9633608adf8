using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;

namespace Paxtor.Pool.Globalization;

/// <summary>
/// Detects changes of a culture that is not read-only, such as every <c>new CultureInfo("de-DE")</c>. It compares the
/// fields of the formats, whatever their names: the properties copy their arrays, which is too slow for each job. A
/// field that is filled on first use counts as a change, once.
/// </summary>
/// <param name="culture">The culture.</param>
internal sealed class CultureSnapshot(CultureInfo culture)
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private static readonly Func<object, object> Copy = typeof(object)
        .GetMethod(nameof(MemberwiseClone), Own)!
        .CreateDelegate<Func<object, object>>();

    private readonly int yearMax = culture.DateTimeFormat.Calendar.TwoDigitYearMax;
    private readonly string listSeparator = culture.TextInfo.ListSeparator;
    private readonly NumberFormatInfo numbers = (NumberFormatInfo)Copy(culture.NumberFormat);
    private readonly DateTimeFormatInfo dates = (DateTimeFormatInfo)Copy(culture.DateTimeFormat);

    /// <summary>Whether the culture is certainly as it was.</summary>
    public bool Matches(CultureInfo now) =>
        Fields<NumberFormatInfo>.AreSame(numbers, now.NumberFormat)
        && Fields<DateTimeFormatInfo>.AreSame(dates, now.DateTimeFormat)
        && yearMax == now.DateTimeFormat.Calendar.TwoDigitYearMax
        && listSeparator == now.TextInfo.ListSeparator;

    private static class Fields<T>
    {
        public static readonly Func<T, T, bool> AreSame = Compile();

        private static Func<T, T, bool> Compile()
        {
            ParameterExpression one = Expression.Parameter(typeof(T));
            ParameterExpression other = Expression.Parameter(typeof(T));
            Expression all = typeof(T)
                .GetFields(Own)
                .Where(static f => f.FieldType is { IsValueType: false } or { IsPrimitive: true } or { IsEnum: true })
                .Select(f =>
                    f.FieldType.IsValueType
                        ? Expression.Equal(Expression.Field(one, f), Expression.Field(other, f))
                        : Expression.ReferenceEqual(Expression.Field(one, f), Expression.Field(other, f))
                )
                .Aggregate(Expression.AndAlso);
            return Expression.Lambda<Func<T, T, bool>>(all, one, other).Compile();
        }
    }
}
